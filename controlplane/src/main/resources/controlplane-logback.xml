<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<configuration>
  <!-- Logback would remark on the appender that is not chosen. -->
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="text" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX, UTC} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder class="ch.qos.logback.core.encoder.LayoutWrappingEncoder">
      <layout class="dev.dunlin.controlplane.observe.JsonLines"/>
    </encoder>
  </appender>
  <root level="${DUNLIN_LOG_LEVEL:-INFO}">
    <appender-ref ref="${dunlin.log.format:-text}"/>
  </root>
  <!-- Below WARN these print what they send, secrets included. -->
  <logger name="io.lettuce" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <!-- It warns, with a stack trace, of each caller that does not speak gRPC. -->
  <logger name="io.grpc.netty" level="ERROR"/>
</configuration>
