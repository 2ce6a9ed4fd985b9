// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.dunlin.base.Invariant;
import dev.dunlin.node.command.session.Client;
import dev.dunlin.node.testkit.FailingAllocator;
import dev.dunlin.testkit.Seeds;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Memory runs out in the middle of random commands. A command has then changed nothing, or the node ends, so that a replica takes over.
/// The same commands on a harness that has enough memory tell the difference.
///
/// `-Dallocation.commands=100000` is the long form.
class AllocationFailureTest {
    private static final int COMMANDS = Integer.getInteger("allocation.commands", 1_000);
    private static final int BLOCKS_MAX = 6;

    /// One command of so many runs out of memory.
    private static final int RARE = 10;

    /// The replies of these commands depend on chance or on addresses.
    private static final Pattern UNSTEADY = Pattern.compile("RAND|SPOP|DEBUG");

    private final Random random = new Random(Seeds.LONG_RUN);

    /// Memory for replies, which fails once when it is told to.
    private static final class ReplyMemory extends AbstractByteBufAllocator {
        boolean fails;

        ReplyMemory() {
            super(true);
        }

        @Override
        public boolean isDirectBufferPooled() {
            return false;
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return Unpooled.buffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            if (fails) {
                fails = false;
                throw new OutOfMemoryError("as the test wants");
            }
            return Unpooled.directBuffer(initialCapacity, maxCapacity);
        }
    }

    /// Sends commands until the node ends or the client is closed.
    private final class Comparison {
        private final FailingAllocator memory = new FailingAllocator();
        private final ReplyMemory replies = new ReplyMemory();
        private final CommandHarness failing = new CommandHarness(memory);
        private final CommandHarness healthy = new CommandHarness(false);
        private final Client ours = failing.client();
        private final Client theirs = healthy.client();
        private final boolean ofReplies;

        /// @param ofReplies whether it is the memory for replies that runs out, and not that for data
        Comparison(boolean ofReplies) {
            this.ofReplies = ofReplies;
            failing.replyMemory = replies;
        }

        private void runOut() {
            if (ofReplies) {
                replies.fails = true;
            } else {
                memory.failAfter(random.nextInt(BLOCKS_MAX));
            }
        }

        private void recover() {
            replies.fails = false;
            memory.recover();
        }

        /// {@return how many commands were sent}
        int send(CommandGenerator family, int most) {
            int sent = 0;
            boolean sound = true;
            while (sound && sent < most) {
                List<String> command = family.next(random);
                if (!UNSTEADY.matcher(command.getFirst()).find()) {
                    sound = send(command);
                }
                sent++;
            }
            healthy.close();
            if (sound) {
                failing.close();
            } else {
                // Nobody uses the half-written data, so nobody can free it either.
                memory.close();
            }
            return sent;
        }

        private boolean send(List<String> command) {
            byte[] expected = healthy.run(theirs, command);
            byte[] reply;
            boolean inTransaction = ours.transaction().isOpen();
            if (random.nextInt(RARE) == 0) {
                runOut();
            }
            try {
                reply = failing.run(ours, command);
            } catch (Invariant.Broken _) {
                return false;
            } catch (OutOfMemoryError _) {
                recover();
                if (inTransaction || ours.transaction().isOpen()) {
                    // A node closes the client, and with it the transaction.
                    return false;
                }
                reply = failing.run(ours, command);
            }
            recover();
            if (new String(reply, ISO_8859_1).startsWith("-ERR the command has run")) {
                // The following commands show whether that is true.
                return true;
            }
            assertThat(new String(reply, ISO_8859_1))
                    .as("%s", command)
                    .isEqualTo(new String(expected, ISO_8859_1));
            return true;
        }
    }

    @ParameterizedTest
    @EnumSource(CommandGenerator.class)
    void givenACommand_whenThereIsNoRoomForItsData_thenItHasChangedNothingOrTheNodeEnds(
            CommandGenerator family) {
        for (int sent = 0; sent < COMMANDS; ) {
            sent += new Comparison(false).send(family, COMMANDS - sent);
        }
    }

    @ParameterizedTest
    @EnumSource(CommandGenerator.class)
    void givenACommand_whenThereIsNoRoomForItsReply_thenItHasChangedNothingOrTheNodeEnds(
            CommandGenerator family) {
        for (int sent = 0; sent < COMMANDS; ) {
            sent += new Comparison(true).send(family, COMMANDS - sent);
        }
    }
}
