<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.dunlin</groupId>
    <artifactId>dunlin-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>dunlin-test</artifactId>
  <name>Dunlin for tests</name>
  <description>A Redis-compatible node or cluster inside a test's own JVM.</description>

  <dependencies>
    <!-- Optional, because the jar contains it. -->
    <dependency>
      <groupId>dev.dunlin</groupId>
      <artifactId>dunlin-node</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>redis.clients</groupId>
      <artifactId>jedis</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise a second build would shade the jar that the first has shaded. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>dev.dunlin.test</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <!-- See ADR 28. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>dev.dunlin:*</include>
                  <include>io.netty:*</include>
                  <include>io.prometheus:*</include>
                </includes>
                <excludes>
                  <exclude>io.netty:netty-tcnative-*</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <!-- One of the services would replace the application's Logback configuration. -->
                    <exclude>META-INF/services/**</exclude>
                    <exclude>META-INF/native*/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                  </excludes>
                </filter>
              </filters>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
              </transformers>
              <relocations>
                <relocation>
                  <pattern>dev.dunlin.clusterbus</pattern>
                  <shadedPattern>dev.dunlin.shaded.clusterbus</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>dev.dunlin.formats</pattern>
                  <shadedPattern>dev.dunlin.shaded.formats</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>dev.dunlin.node</pattern>
                  <shadedPattern>dev.dunlin.shaded.node</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>dev.dunlin.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>io.prometheus</pattern>
                  <shadedPattern>dev.dunlin.shaded.io.prometheus</shadedPattern>
                </relocation>
                <!-- A system property: Netty gives up Unsafe even if the JVM is only told to warn of it. -->
                <relocation>
                  <pattern>sun.misc.unsafe.memory.access</pattern>
                  <shadedPattern>dev.dunlin.shaded.unsafe</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- Needs what `package` makes. -->
          <execution>
            <id>jar</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>
                <include>**/*IT.java</include>
              </includes>
              <systemPropertyVariables>
                <dunlin.test.jar>${project.build.directory}/${project.build.finalName}.jar</dunlin.test.jar>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
