// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.node;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.core.spi.ContextAwareBase;
import dev.dunlin.node.process.ProcessLog;

/// Sets up the node's log, see [ProcessLog]. `-Dlogback.configurationFile=FILE` replaces this setup.
///
/// This is done in code, because reading the same from XML takes a quarter of a node's start time.
///
/// Thread: the one that asks for the first logger.
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class LogSetup extends ContextAwareBase implements Configurator {

    /// Called by Logback, which finds the class through its service file.
    public LogSetup() {}

    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        if (System.getProperty("logback.configurationFile") != null
                || LogSetup.class.getClassLoader().getResource("logback-test.xml") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        ProcessLog.install(loggers);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
