<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%-5level %logger{0} %msg%n%nopex</pattern>
    </encoder>
  </appender>
  <root level="${DUNLIN_LOG_LEVEL:-ERROR}">
    <appender-ref ref="stderr"/>
  </root>
  <!-- At lower levels these print what they send, secrets included. -->
  <logger name="io.lettuce" level="ERROR"/>
  <logger name="io.netty" level="ERROR"/>
  <logger name="io.grpc" level="ERROR"/>
</configuration>
