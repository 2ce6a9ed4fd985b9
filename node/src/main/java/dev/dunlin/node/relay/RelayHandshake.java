// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.relay;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.dunlin.base.Invariant;
import dev.dunlin.base.cluster.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Objects;
import java.util.UUID;
import java.util.random.RandomGenerator;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/// The three messages with which a relay introduces its client to the primary. The client's bytes follow the last one.
///
/// ```
/// relay    hello         0 | "RELAY2" | nonce 16 | relay's node id 40 | CR LF
/// primary  challenge     0 | nonce 16 | signature 32
/// relay    introduction  client's IP address 16 | port 2 | signature 32
/// ```
///
/// Each signature is an HMAC with the key that the primary announces on the cluster bus. It covers both nonces, so a recorded message is
/// of no use on another connection. The key itself is never sent here.
///
/// Thread: the node's loop; one object for each end of a connection.
final class RelayHandshake {
    /// The first byte of a hello and of a challenge. Neither RESP nor TLS begins with it.
    static final byte MARK = 0;

    /// The line end makes a server answer at once if it takes the hello for a command.
    private static final byte[] LINE_END = {'\r', '\n'};

    private static final byte[] VERSION = "\0RELAY2".getBytes(US_ASCII);
    private static final int ID_BYTES = 40;
    private static final String MAC = "HmacSHA256";
    private static final int NONCE_BYTES = 16;
    private static final int SIGNATURE_BYTES = 32;
    private static final int IP_BYTES = 16;
    private static final int ADDRESS_BYTES = IP_BYTES + Short.BYTES;
    private static final int HELLO_BYTES =
            VERSION.length + NONCE_BYTES + ID_BYTES + LINE_END.length;
    static final int CHALLENGE_BYTES = 1 + NONCE_BYTES + SIGNATURE_BYTES;
    static final int INTRODUCTION_BYTES = ADDRESS_BYTES + SIGNATURE_BYTES;

    private final UUID key;
    private final byte[] relayNonce = new byte[NONCE_BYTES];
    private final byte[] primaryNonce = new byte[NONCE_BYTES];

    /// The node that relays; null until the hello.
    private @Nullable NodeId relay;

    RelayHandshake(UUID key) {
        this.key = key;
    }

    ByteBuf hello(NodeId myself, RandomGenerator random) {
        relay = myself;
        random.nextBytes(relayNonce);
        return Unpooled.copiedBuffer(VERSION, relayNonce, relay().toBytes(), LINE_END);
    }

    /// {@return whether enough has arrived for [#challenge]}
    static boolean hasHello(ByteBuf received) {
        return received.readableBytes() >= HELLO_BYTES;
    }

    /// Reads a hello. {@return the challenge, or null if it is no hello}
    @Nullable ByteBuf challenge(ByteBuf hello, RandomGenerator random) {
        byte[] version = take(hello, VERSION.length);
        hello.readBytes(relayNonce);
        relay = NodeId.parse(new String(take(hello, ID_BYTES), US_ASCII));
        if (relay == null || !Arrays.equals(version, VERSION)) {
            return null;
        }
        hello.skipBytes(LINE_END.length);
        random.nextBytes(primaryNonce);
        return Unpooled.copiedBuffer(new byte[] {MARK}, primaryNonce, sign(version));
    }

    /// {@return the node that the hello has named}
    NodeId relay() {
        return Objects.requireNonNull(relay, "the hello comes first");
    }

    /// Reads a challenge. {@return the introduction, or null if the peer does not have the key}
    @Nullable ByteBuf introduce(ByteBuf challenge, InetSocketAddress client) {
        challenge.skipBytes(1).readBytes(primaryNonce);
        if (!MessageDigest.isEqual(take(challenge, SIGNATURE_BYTES), sign(VERSION))) {
            return null;
        }
        byte[] ip = client.getAddress().getAddress();
        // An IPv4 address is mapped into IPv6.
        byte[] address =
                ByteBuffer.allocate(ADDRESS_BYTES)
                        .putShort(10, (short) -1)
                        .put(IP_BYTES - ip.length, ip)
                        .putShort(IP_BYTES, (short) client.getPort())
                        .array();
        return Unpooled.copiedBuffer(address, sign(address));
    }

    /// Reads an introduction. {@return the client's address, or null if the peer does not have the key}
    ///
    /// A client on the relay's loopback interface is on the relay's machine, and so gets the relay's IP address. Otherwise it would count as
    /// local here.
    @Nullable InetSocketAddress client(ByteBuf introduction, InetAddress relay) {
        byte[] address = take(introduction, ADDRESS_BYTES);
        if (!MessageDigest.isEqual(take(introduction, SIGNATURE_BYTES), sign(address))) {
            return null;
        }
        try {
            InetAddress ip = InetAddress.getByAddress(Arrays.copyOf(address, IP_BYTES));
            return new InetSocketAddress(
                    ip.isLoopbackAddress() && !relay.isLoopbackAddress() ? relay : ip,
                    ByteBuffer.wrap(address).getChar(IP_BYTES));
        } catch (UnknownHostException e) {
            throw Invariant.broken("16 bytes are an IP address", e);
        }
    }

    private static byte[] take(ByteBuf from, int bytes) {
        byte[] taken = new byte[bytes];
        from.readBytes(taken);
        return taken;
    }

    /// The two subjects differ in length, so one signature cannot stand for the other.
    private byte[] sign(byte[] subject) {
        byte[] secret =
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(key.getMostSignificantBits())
                        .putLong(key.getLeastSignificantBits())
                        .array();
        try {
            var mac = Mac.getInstance(MAC);
            mac.init(new SecretKeySpec(secret, MAC));
            mac.update(relayNonce);
            mac.update(primaryNonce);
            mac.update(relay().toBytes());
            return mac.doFinal(subject);
        } catch (GeneralSecurityException e) {
            throw Invariant.broken("every JDK has " + MAC, e);
        }
    }
}
