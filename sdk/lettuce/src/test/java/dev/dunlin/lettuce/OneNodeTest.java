// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.lettuce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.dunlin.test.Dunlin;
import dev.dunlin.test.DunlinTest;
import dev.dunlin.testkit.Await;
import dev.dunlin.testkit.RedisServer;
import io.lettuce.core.AclSetuserArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandTimeoutException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisNoScriptException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.reactive.RedisReactiveCommands;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.models.command.CommandDetail;
import io.lettuce.core.models.command.CommandDetailParser;
import io.lettuce.core.output.IntegerOutput;
import io.lettuce.core.protocol.CommandType;
import io.lettuce.core.resource.ClientResources;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@DunlinTest
class OneNodeTest {
    private static final ClientResources RESOURCES = ClientResources.create();

    /// The node never answers more slowly than this, however busy the machine is.
    private static final Duration PATIENT = Duration.ofSeconds(40);

    private final Dunlin dunlin;
    private final FaultyProxy proxy;
    private final List<RedisClient> clients = new ArrayList<>();
    private final RedisCommands<String, String> direct;
    private final StatefulRedisConnection<String, String> connection;
    private final RedisCommands<String, String> redis;

    OneNodeTest(Dunlin dunlin) throws IOException {
        this.dunlin = dunlin;
        proxy = new FaultyProxy(dunlin.port());
        direct =
                keep(RedisClient.create(RESOURCES, RedisURI.create(dunlin.uri()))).connect().sync();
        connection = client(uri()).connect();
        redis = connection.sync();
    }

    private RedisURI.Builder uri() {
        return RedisURI.Builder.redis(dunlin.host(), proxy.port()).withTimeout(PATIENT);
    }

    private RedisClient client(RedisURI.Builder uri) {
        return keep(ExactlyOnce.client(RESOURCES, uri.build()));
    }

    private RedisClient keep(RedisClient client) {
        clients.add(client);
        return client;
    }

    private RedisCommands<String, String> userWithout(CommandType right) {
        direct.aclSetuser(
                "limited",
                AclSetuserArgs.Builder.reset()
                        .on()
                        .addPassword("secret")
                        .allKeys()
                        .allCommands()
                        .removeCommand(right));
        return client(uri().withAuthentication("limited", "secret")).connect().sync();
    }

    @AfterEach
    void close() throws IOException {
        clients.forEach(RedisClient::close);
        proxy.close();
        assertThat(proxy.hasStruck()).as("the fault has happened").isTrue();
    }

    @AfterAll
    static void shutDown() {
        RESOURCES.shutdown(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void givenLettuceAlone_whenAReplyIsLost_thenTheWriteRunsTwice() {
        var plain = keep(RedisClient.create(RESOURCES, uri().build())).connect().sync();
        proxy.at("INCR", FaultyProxy.Fault.LOSE_REPLY);

        assertThat(plain.incr("n")).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = "FALL_SILENT", mode = EnumSource.Mode.EXCLUDE)
    void givenAFault_whenEachApiWrites_thenEachWriteRunsOnce(FaultyProxy.Fault fault)
            throws Exception {
        proxy.at("INCR", fault);
        assertThat(redis.incr("n")).isEqualTo(1);

        proxy.at("RPUSH", fault);
        assertThat(connection.async().rpush("list", "a", "b", "c", "d").get()).isEqualTo(4);

        proxy.at("LPOP", fault);
        assertThat(
                        connection
                                .commands(RedisReactiveCommands.factory())
                                .lpop("list", 2)
                                .collectList()
                                .block())
                .containsExactly("a", "b");

        proxy.at("BLPOP", fault);
        assertThat(redis.blpop(0, "list").getValue()).isEqualTo("c");

        proxy.at("EVAL", fault);
        assertThat(
                        redis.<Long>eval(
                                "return redis.call('INCR', KEYS[1])",
                                ScriptOutputType.INTEGER,
                                "n"))
                .isEqualTo(2);

        proxy.at("LRANGE", fault);
        assertThat(redis.lrange("list", 0, -1)).containsExactly("d");
    }

    @Test
    void givenASilentNode_whenTheTimeoutPasses_thenANewConnectionGetsTheReply() {
        var impatient = client(uri().withTimeout(Duration.ofSeconds(1))).connect().sync();
        proxy.at("INCR", FaultyProxy.Fault.FALL_SILENT);

        assertThat(impatient.incr("n")).isEqualTo(1);
    }

    @Test
    void givenALostHandshake_whenAClientConnects_thenItTriesAgain() {
        proxy.at("HELLO", FaultyProxy.Fault.LOSE_REQUEST);

        assertThat(client(uri()).connect().sync().ping()).isEqualTo("PONG");
    }

    @ParameterizedTest
    @EnumSource(names = {"LOSE_REQUEST", "LOSE_REPLY"})
    void givenAPipeline_whenTheConnectionIsCut_thenItsOrderHolds(FaultyProxy.Fault fault)
            throws Exception {
        proxy.at("element-30", fault);
        List<String> elements = IntStream.range(0, 1000).mapToObj(i -> "element-" + i).toList();

        var lengths =
                elements.stream().map(each -> connection.async().rpush("list", each)).toList();

        for (int i = 0; i < lengths.size(); i++) {
            assertThat(lengths.get(i).get()).isEqualTo(i + 1);
        }
        assertThat(direct.lrange("list", 0, -1)).isEqualTo(elements);
    }

    @Test
    void givenABatch_whenItIsFlushedOnce_thenItsResendsNeedNoFlush() throws Exception {
        connection.setAutoFlushCommands(false);
        var first = connection.async().incr("n");
        var second = connection.async().incr("n");
        assertThat(direct.exists("n")).isZero();
        proxy.at("INCR", FaultyProxy.Fault.LOSE_REPLY);

        connection.flushCommands();

        assertThat(List.of(first.get(), second.get())).containsExactly(1L, 2L);
    }

    @Test
    void givenSelectInAPipeline_whenAWriteIsSentAgain_thenItStaysInItsDatabase() throws Exception {
        proxy.at("INCR", FaultyProxy.Fault.LOSE_REQUEST);

        var before = connection.async().incr("n");
        var selected = connection.async().select(1);
        var after = connection.async().incrby("n", 10);

        assertThat(List.of(before.get(), selected.get(), after.get()))
                .isEqualTo(List.of(1L, "OK", 10L));
    }

    @ParameterizedTest
    @EnumSource(names = "FALL_SILENT", mode = EnumSource.Mode.EXCLUDE)
    void givenAFault_whenATransactionRuns_thenItRunsOnceWithAllResults(FaultyProxy.Fault fault)
            throws Exception {
        direct.hset("hash", "field", "value");
        proxy.at("INCR", fault);

        redis.multi();
        var counted = connection.async().incr("n");
        redis.hgetall("hash");
        redis.lpop("hash");
        TransactionResult result = redis.exec();

        assertThat(counted.get()).isEqualTo(1);
        assertThat(result.<Object>get(1)).isEqualTo(Map.of("field", "value"));
        assertThat(result.<Throwable>get(2)).hasMessageStartingWith("WRONGTYPE");
        assertThat(direct.get("n")).isEqualTo("1");
    }

    @Test
    void givenAReconnectInsideMulti_whenItIsDiscarded_thenNoPartHasRun() throws IOException {
        redis.multi();
        redis.incr("a");
        proxy.cutConnections();
        redis.incr("b");

        assertThat(redis.discard()).isEqualTo("OK");

        assertThat(redis.dbsize()).isZero();
    }

    @Test
    void givenACommandThatCannotBeQueued_whenExec_thenNothingRuns() {
        redis.multi();
        redis.incr("a");
        var wrong =
                connection
                        .async()
                        .dispatch(CommandType.INCR, new IntegerOutput<>(StringCodec.UTF8));

        assertThatThrownBy(redis::exec).hasMessageStartingWith("EXECABORT");
        assertThatThrownBy(wrong::get).hasMessageContaining("wrong number of arguments");
        assertThat(redis.dbsize()).isZero();
    }

    @Test
    void givenAUserWithoutMulti_whenATransactionIsTried_thenNoPartRunsAlone() {
        var limited = userWithout(CommandType.MULTI);
        limited.multi();
        limited.incr("n");

        assertThatThrownBy(limited::exec).hasMessageStartingWith("NOPERM");
        assertThat(direct.dbsize()).isZero();
    }

    private TransactionResult increment() {
        redis.multi();
        redis.incr("n");
        return redis.exec();
    }

    @Test
    void givenWatch_whenTheReplyIsLost_thenItIsFetched() {
        redis.watch("n");
        proxy.at("INCR", FaultyProxy.Fault.LOSE_REPLY);

        assertThat(increment()).containsExactly(1L);
    }

    @Test
    void givenWatch_whenTheRequestIsLost_thenTheTransactionIsDiscarded() {
        redis.watch("n");
        proxy.at("INCR", FaultyProxy.Fault.LOSE_REQUEST, () -> direct.set("n", "7"));

        assertThat(increment().wasDiscarded()).isTrue();
        assertThat(direct.get("n")).isEqualTo("7");
    }

    @Test
    void givenAReconnectAfterWatch_whenExec_thenOnlyThatTransactionIsDiscarded() {
        redis.watch("n");
        proxy.at("GET", FaultyProxy.Fault.LOSE_REPLY, () -> direct.set("n", "7"));
        redis.get("n");

        assertThat(increment().wasDiscarded()).isTrue();
        assertThat(increment()).containsExactly(8L);
    }

    @Test
    void givenAWatchedKeyThatChanges_whenExec_thenTheTransactionIsDiscarded() {
        redis.watch("n");
        direct.set("n", "7");

        assertThat(increment().wasDiscarded()).isTrue();
    }

    @Test
    void givenAnErrorAfterALostRequest_whenTheNodeHasNoReceipt_thenTheErrorIsTheOutcome() {
        proxy.at("EVALSHA", FaultyProxy.Fault.LOSE_REQUEST);

        assertThatThrownBy(() -> redis.evalsha("0".repeat(40), ScriptOutputType.INTEGER, "n"))
                .isInstanceOf(RedisNoScriptException.class);
    }

    @Test
    void givenALostReply_whenTheResendIsRefused_thenTheOutcomeIsUnknown() {
        var limited = userWithout(CommandType.DEBUG);
        proxy.at(
                "INCR",
                FaultyProxy.Fault.LOSE_REPLY,
                () ->
                        direct.aclSetuser(
                                "limited", AclSetuserArgs.Builder.removeCommand(CommandType.INCR)));

        assertThatThrownBy(() -> limited.incr("n"))
                .isInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("NOPERM");
    }

    @Test
    void givenALostReply_whenTheNodeStaysAway_thenOnlyThatWriteHasAnUnknownOutcome() {
        connection.setTimeout(Duration.ofMillis(300));
        proxy.at("INCR", FaultyProxy.Fault.LOSE_REPLY, proxy::refuseConnections);

        assertThatThrownBy(() -> ExactlyOnce.withId("payment-1", () -> redis.incr("n")))
                .isInstanceOfSatisfying(
                        UnknownOutcomeException.class,
                        e -> assertThat(e.id()).isEqualTo("payment-1"));
        Await.until("the client to notice", () -> !connection.isOpen());
        assertThatThrownBy(() -> redis.incr("n"))
                .isInstanceOf(RedisException.class)
                .isNotInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void givenAWriteThatIsRetried_whenTheConnectionIsClosed_thenItsOutcomeIsUnknown() {
        proxy.at("INCR", FaultyProxy.Fault.LOSE_REPLY, proxy::refuseConnections);
        var write = connection.async().incr("n");
        Await.until("the cut", () -> !connection.isOpen());

        connection.close();

        assertThatThrownBy(write::get).hasCauseInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void givenACallback_whenItWaitsForAWrite_thenItFailsInsteadOfHanging() {
        connection.setAutoFlushCommands(false);
        var nested =
                connection.async().ping().thenApply(_ -> redis.incr("n")).toCompletableFuture();
        connection.setAutoFlushCommands(true);
        connection.flushCommands();

        assertThatThrownBy(nested::get).hasCauseInstanceOf(RedisCommandTimeoutException.class);
        assertThat(redis.dbsize()).isZero();
    }

    @Test
    void givenPublish_whenItsReplyIsLost_thenItIsNotSentAgain() {
        proxy.at("PUBLISH", FaultyProxy.Fault.LOSE_REPLY);

        assertThatThrownBy(() -> redis.publish("news", "once")).isInstanceOf(RedisException.class);
    }

    @Test
    void givenAnOwnId_whenAnotherClientRepeatsIt_thenItGetsTheFirstReply() {
        var other = client(uri()).connect();

        assertThat(ExactlyOnce.withId("zahlung-ä", () -> redis.incrby("n", 25))).isEqualTo(25);

        var reactive = other.commands(RedisReactiveCommands.factory());
        assertThat(
                        ExactlyOnce.withId("zahlung-ä", () -> reactive.incrby("n", 25).toFuture())
                                .join())
                .isEqualTo(25);
        assertThatThrownBy(() -> ExactlyOnce.withId("zahlung-ä", () -> redis.incrby("n", 26)))
                .hasMessageStartingWith("IDREUSED");
        assertThat(redis.incrby("n", 25)).isEqualTo(50);
    }

    @Test
    void givenAnOwnId_whenNoWriteTakesIt_thenTheCallFails() {
        var reactive = connection.commands(RedisReactiveCommands.factory());

        assertThatThrownBy(() -> ExactlyOnce.withId("unused", () -> reactive.incr("n")))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> ExactlyOnce.withId("x".repeat(257), () -> redis.incr("n")))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void givenACodecThatNeverRepeatsItself_whenAWriteIsSentAgain_thenItIsTheSameCommand() {
        var encodings = new AtomicInteger();
        var salting =
                new RedisCodec<String, String>() {
                    @Override
                    public String decodeKey(ByteBuffer bytes) {
                        return StringCodec.UTF8.decodeKey(bytes);
                    }

                    @Override
                    public String decodeValue(ByteBuffer bytes) {
                        throw new IllegalStateException("not a value of this codec");
                    }

                    @Override
                    public ByteBuffer encodeKey(String key) {
                        return StringCodec.UTF8.encodeKey(key);
                    }

                    @Override
                    public ByteBuffer encodeValue(String value) {
                        return encodeKey(value + encodings.incrementAndGet());
                    }
                };
        var salted = client(uri()).connect(salting).sync();
        proxy.at("RPUSH", FaultyProxy.Fault.LOSE_REPLY);

        assertThat(salted.rpush("list", "a")).isEqualTo(1);
        assertThatThrownBy(() -> salted.lpop("list")).hasMessage("not a value of this codec");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void givenAClockThatIsAnHourOff_whenAUserWithoutTimeWrites_thenThereIsNoError(int hours) {
        try (Dunlin node =
                Dunlin.node()
                        .clock(Clock.offset(Clock.systemUTC(), Duration.ofHours(hours)))
                        .config("user limited on >secret ~* +@all -time")
                        .start()) {
            var uri = RedisURI.Builder.redis(node.host(), node.port()).withTimeout(PATIENT);

            assertThat(client(uri).connect().sync().incr("n")).isEqualTo(1);
            assertThat(
                            client(uri.withAuthentication("limited", "secret"))
                                    .connect()
                                    .sync()
                                    .incr("n"))
                    .isEqualTo(2);
        }
    }

    @Test
    void givenRedis_whenAWriteOrATransactionIsSent_thenItFailsClearlyAndTheConnectionStillWorks(
            @TempDir Path directory) throws Exception {
        try (var server = RedisServer.below(directory)) {
            var old =
                    client(
                                    RedisURI.Builder.redis(dunlin.host(), server.port())
                                            .withTimeout(PATIENT))
                            .connect()
                            .sync();
            assertThatThrownBy(() -> old.incr("n")).hasMessageContaining("has no request ids");

            old.multi();
            old.incr("n");
            assertThatThrownBy(old::exec).hasMessageContaining("has no request ids");

            assertThat(old.dbsize()).isZero();
        }
    }

    @Test
    void givenTheCommandsOfTheNode_whenTheyAreSorted_thenEachWriteGetsAnIdAndNoneIsRefusedForIt() {
        List<String> wrong = new ArrayList<>();
        for (CommandDetail command : CommandDetailParser.parse(direct.command())) {
            String name = command.getName().toUpperCase(Locale.ROOT);
            boolean writes =
                    command.getFlags().contains(CommandDetail.Flag.WRITE)
                            || Set.of("EVAL", "EVALSHA", "FCALL", "XGROUP").contains(name);
            boolean refused =
                    command.getFlags().contains(CommandDetail.Flag.ADMIN) || name.equals("MIGRATE");
            boolean getsId = Commands.effect(name) == Commands.Effect.WRITE;
            if (getsId != (writes && !refused)
                    && !command.getFlags().contains(CommandDetail.Flag.READONLY)) {
                wrong.add(name);
            }
        }

        assertThat(wrong).as("commands that the lists in Commands.java sort wrongly").isEmpty();
    }
}
