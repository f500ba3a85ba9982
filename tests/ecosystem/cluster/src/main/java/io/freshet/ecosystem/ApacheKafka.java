// SPDX-License-Identifier: Apache-2.0
package io.freshet.ecosystem;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** A local Apache Kafka broker. The system property {@code kafka.lib} specifies the directory of its jars. */
public final class ApacheKafka implements AutoCloseable {
    private final JavaProgram program;
    private final String bootstrap;

    private ApacheKafka(JavaProgram program, String bootstrap) {
        this.program = program;
        this.bootstrap = bootstrap;
    }

    /** Returns before it serves; clients wait for it. */
    public static ApacheKafka start(Path directory) throws IOException, InterruptedException {
        int port = JavaProgram.freePort();
        int controllerPort = JavaProgram.freePort();
        Map<String, String> properties = Map.ofEntries(
                Map.entry("process.roles", "broker,controller"),
                Map.entry("node.id", "1"),
                Map.entry("listeners", "PLAINTEXT://localhost:" + port + ",CONTROLLER://localhost:" + controllerPort),
                Map.entry("controller.listener.names", "CONTROLLER"),
                Map.entry("controller.quorum.bootstrap.servers", "localhost:" + controllerPort),
                Map.entry("log.dirs", directory.resolve("log").toString()),
                Map.entry("offsets.topic.num.partitions", "5"),
                Map.entry("offsets.topic.replication.factor", "1"),
                Map.entry("transaction.state.log.num.partitions", "5"),
                Map.entry("transaction.state.log.replication.factor", "1"),
                Map.entry("transaction.state.log.min.isr", "1"),
                Map.entry("default.replication.factor", "1"));
        String classPath = System.getProperty("kafka.lib") + "/*";
        Process format = new ProcessBuilder(
                        JavaProgram.java(),
                        "-cp",
                        classPath,
                        "kafka.tools.StorageTool",
                        "format",
                        "--standalone",
                        "-t",
                        "MkU3OEVBNTcwNTJENDM2Qk",
                        "-c",
                        JavaProgram.write(directory, properties).toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("format.log").toFile())
                .start();
        if (format.waitFor() != 0) {
            throw new IOException("Kafka's folder cannot be formatted; see " + directory.resolve("format.log"));
        }
        return new ApacheKafka(JavaProgram.start(directory, classPath, "kafka.Kafka", properties), "localhost:" + port);
    }

    public String bootstrap() {
        return bootstrap;
    }

    @Override
    public void close() {
        program.close();
    }
}
