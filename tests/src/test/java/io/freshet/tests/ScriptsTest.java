// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the scripts in bin/ make of their environment, with a java that prints how it was called instead of running it. */
class ScriptsTest {
    @TempDir
    Path home;

    @BeforeEach
    void layOut() throws IOException {
        home = home.toRealPath(); // the scripts resolve symbolic links, such as /var on macOS
        Files.createDirectories(home.resolve("lib/tools"));
        Path bin = Files.createDirectories(home.resolve("bin"));
        try (Stream<Path> scripts = Files.list(Path.of("..", "bin"))) {
            for (Path script : scripts.filter(Files::isRegularFile).toList()) {
                Files.copy(script, bin.resolve(script.getFileName()), java.nio.file.StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
        Path java = Files.createDirectories(home.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, """
                #!/usr/bin/env bash
                printf '%%s\\n' "$@"
                for last; do :; done
                if [ "$last" = -version ]; then exec "%s/bin/java" "$@"; fi
                if [ -e "$last" ]; then cat "$last"; fi
                """.formatted(System.getProperty("java.home")));
        assertThat(java.toFile().setExecutable(true)).isTrue();
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    }

    private List<String> run(Map<String, String> environment, String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
        builder.command().set(0, home.resolve("bin").resolve(command[0]).toString());
        builder.environment().keySet().removeIf(name -> name.startsWith("KAFKA_") || name.equals("CLASSPATH"));
        builder.environment().put("FRESHET_MEMORY_LIMIT", "none");
        builder.environment().putAll(environment);
        builder.environment().put("JAVA_HOME", home.resolve("jdk").toString());
        Path out = home.resolve("out");
        Process process =
                builder.redirectErrorStream(true).redirectOutput(out.toFile()).start();
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return Files.readAllLines(out, StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka-topics.sh", "kafka-server-start.sh", "freshet-server-start.sh"})
    void theEnvironmentOfKafkasScriptsCounts(String script) throws Exception {
        List<String> reported = run(
                Map.of(
                        "CLASSPATH", "/plug-ins/*",
                        "KAFKA_LOG4J_OPTS", "-Dlog4j2.configurationFile=/mine.properties",
                        "JMX_PORT", "9999",
                        "KAFKA_HEAP_OPTS", "-Xmx123m",
                        "KAFKA_GC_LOG_OPTS", "-Xlog:gc",
                        "KAFKA_OPTS", "-Dmine=1"),
                script,
                "an-argument");

        assertThat(reported)
                .contains("-Xmx123m", "-Dmine=1", "-Xlog:gc", "-Dlog4j2.configurationFile=/mine.properties")
                .contains("-Dcom.sun.management.jmxremote.port=9999", "-Dcom.sun.management.jmxremote.rmi.port=9999")
                .anyMatch(word -> word.startsWith("/plug-ins/*:" + home.resolve("lib")))
                .endsWith("an-argument");
    }

    @Test
    void onlyThePrometheusClientPrecedesTheUsersClassPath() throws Exception {
        Path client = Files.createFile(home.resolve("lib/prometheus-metrics-core-1.jar"));
        Files.createFile(home.resolve("lib/other.jar"));
        assertThat(run(Map.of("CLASSPATH", "/my plugins/*"), "kafka-server-start.sh", "an-argument"))
                .contains(client + ":/my plugins/*:" + home + "/lib/*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"freshet", "kafka-topics.sh", "kafka-storage.sh"})
    void nativeLibrariesAndUnsafeAreAllowed(String script) throws Exception {
        assertThat(run(Map.of(), script))
                .contains("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow");
    }

    @ParameterizedTest
    @CsvSource({"freshet, 21.0.2", "kafka-topics.sh, 17", "kafka-server-start.sh, 1.8.0_402"})
    void anOlderJdkIsRejected(String script, String version) throws Exception {
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"" + version + "\"\n");

        assertThat(run(Map.of(), script, "an-argument"))
                .singleElement()
                .asString()
                .endsWith("is Java " + version + "; install JDK 25 or newer, or set JAVA_HOME");
    }

    @Test
    void theFormerClassOfTheConfigsToolStillRuns() throws Exception {
        assertThat(run(Map.of(), "kafka-run-class.sh", "kafka.admin.ConfigCommand", "--help"))
                .endsWith("org.apache.kafka.tools.ConfigCommand", "--help");
    }

    @Test
    void toolsHaveTheHeapThatKafkaGivesThem() throws Exception {
        assertThat(run(Map.of(), "kafka-console-consumer.sh")).contains("-Xmx512M");
        assertThat(run(Map.of(), "kafka-producer-perf-test.sh")).contains("-Xmx512M");
        assertThat(run(Map.of(), "kafka-topics.sh"))
                .contains("-Xmx256M")
                .contains("-Dlog4j2.configurationFile=" + home.resolve("config/tools-log4j2.properties"))
                .noneMatch(word -> word.contains("jmxremote"));
        assertThat(run(Map.of("JMX_PORT", "9999"), "freshet", "balance")).noneMatch(word -> word.contains("jmxremote"));
    }

    @Test
    void toolsDoNotInheritThePortsAndTheInitialHeapOfARunningServer() throws Exception {
        String agent = "-javaagent:" + home.resolve("exporter.jar") + "=7071:rules.yml";
        Map<String, String> inherited = new HashMap<>(Map.of(
                "JMX_PORT", "9997", "KAFKA_HEAP_OPTS", "-Xms6001m -Xmx6001m", "KAFKA_OPTS", agent + " -Dmine=1"));
        // A process with the server's arguments, which ends with its standard input.
        List<String> command = new ArrayList<>(List.of("bash", "-c", "echo; read -r"));
        command.addAll(run(inherited, "freshet", "server"));
        Process server = new ProcessBuilder(command).start();
        try {
            assertThat(server.getInputStream().read()).isEqualTo('\n');
            assertThat(run(inherited, "freshet", "server")).contains(agent);
            for (String tool : List.of("kafka-topics.sh", "kafka-storage.sh", "freshet")) {
                assertThat(run(inherited, tool, "--help"))
                        .contains("-Dmine=1", "-Xmx6001m")
                        .doesNotContain(agent, "-Xms6001m")
                        .noneMatch(word -> word.endsWith("port=9997"));
            }
            inherited.put("JMX_PORT", "9998");
            assertThat(run(inherited, "kafka-topics.sh")).contains("-Dcom.sun.management.jmxremote.port=9998");
        } finally {
            server.destroyForcibly().waitFor();
        }
        assertThat(run(inherited, "kafka-topics.sh")).contains(agent, "-Xms6001m");
    }

    @ParameterizedTest
    @CsvSource({
        "none, -Xms512m -Xmx512m, 3072m",
        "none, -XX:MaxRAM=8g -XX:MaxRAMPercentage=25, 3072m",
        "none, -XX:MaxRAM=8g -XX:MaxRAMPercentage=75, ''",
        "4Gi, -XX:MaxRAM=4g -XX:MaxRAMPercentage=50, ''",
        "none, -Xmx512m -XX:MaxDirectMemorySize=1g, 1g",
        "none, -Xmx8G, ''",
        "4Gi, -Xmx1024M, 1792m",
        "4Gi, -Xmx1280M, 1536m",
        "1Gi, -Xmx268435456, 331m",
        "1Gi, -Xmx512m, ''",
        "512Mi, -Xmx128m, ''"
    })
    void aHeapSettingKeepsTheDirectMemoryUnlessTheHeapIsLarger(String limit, String heap, String direct)
            throws Exception {
        List<String> options = run(Map.of("FRESHET_MEMORY_LIMIT", limit, "KAFKA_HEAP_OPTS", heap), "freshet", "server");

        assertThat(options).contains(heap.split(" ", -1));
        assertThat(options)
                .filteredOn(word -> word.startsWith("-XX:MaxDirectMemorySize="))
                .isEqualTo(direct.isEmpty() ? List.of() : List.of("-XX:MaxDirectMemorySize=" + direct));
    }

    @Test
    void oversizedCachesDoNotRaiseTheDirectMemoryAboveTheLimit() throws Exception {
        Map<String, String> environment = Map.of("FRESHET_MEMORY_LIMIT", "1Gi", "KAFKA_HEAP_OPTS", "-Xmx256m");

        assertThat(run(environment, "freshet", "server", "--override", "cache.block.bytes=2147483648"))
                .contains("-XX:MaxDirectMemorySize=331m")
                .anyMatch(line -> line.contains("the configured caches need more"));
    }

    @Test
    void onlyCommandsOfTablesHaveTheirLibraries() throws Exception {
        String libraries = home.resolve("lib/table") + "/*";

        assertThat(run(Map.of(), "freshet", "table", "verify")).anyMatch(word -> word.endsWith(":" + libraries));
        assertThat(run(Map.of(), "freshet", "server", "table")).noneMatch(word -> word.contains(libraries));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void toolsReadFilesWithAByteOrderMark(String encoding) throws Exception {
        Path plan =
                Files.write(home.resolve("plan.json"), "\uFEFF{\"version\":1}\n".getBytes(Charset.forName(encoding)));

        assertThat(run(Map.of(), "kafka-reassign-partitions.sh", "--reassignment-json-file", plan.toString()))
                .endsWith("{\"version\":1}");
        Files.writeString(plan, "{}\n");
        assertThat(run(Map.of(), "kafka-reassign-partitions.sh", "--reassignment-json-file", plan.toString()))
                .endsWith(plan.toString(), "{}");
    }

    @Test
    void aToolMayRunInTheBackground() throws Exception {
        run(
                Map.of("LOG_DIR", home.resolve("logs").toString()),
                "kafka-run-class.sh",
                "-daemon",
                "-name",
                "mine",
                "-loggc",
                "Main");

        assertThat(home.resolve("logs/mine.out")).exists();
    }

    @ParameterizedTest
    @CsvSource({
        "1Gi, broker, 309m, 331m",
        "1073741824, 'broker,controller', 309m, 331m",
        "' 1.5 gib', broker, 469m, 651m",
        "2Gi, broker, 480m, 672m",
        "512Mi, controller, 160m, 96m",
        "6Gi, broker, 1g, 3g",
        "12Gi, broker, 2g, 6g",
        "1Ti, broker, 30g, 90g",
        "128Gi, controller, 1g, 3g",
        "none, broker, 1g, 3g"
    })
    void aNodeSizesItselfFromTheMemoryLimit(String limit, String roles, String heap, String direct) throws Exception {
        Files.writeString(home.resolve("node.properties"), "process.roles = " + roles + "\r\n");

        assertThat(run(Map.of("FRESHET_MEMORY_LIMIT", limit), "freshet-server-start.sh", "node.properties"))
                .contains("-Xmx" + heap, "-XX:MaxDirectMemorySize=" + direct, "-Dsun.net.inetaddr.ttl=5");
    }

    @Test
    void aLimitThatIsTooSmallIsRejectedUnlessTheSizesAreGiven() throws Exception {
        assertThat(run(Map.of("FRESHET_MEMORY_LIMIT", "512Mi"), "freshet", "server"))
                .singleElement()
                .asString()
                .contains("512 MiB", "at least 768 MiB");
        assertThat(run(Map.of("FRESHET_MEMORY_LIMIT", "lots", "FRESHET_LOG_FORMAT", "JSON"), "freshet", "server"))
                .singleElement()
                .asString()
                .startsWith("{\"timestamp\"")
                .contains("FRESHET_MEMORY_LIMIT is 'lots'");
        assertThat(run(Map.of("FRESHET_MEMORY_LIMIT", "512Mi", "KAFKA_HEAP_OPTS", "-Xmx99m"), "freshet", "server"))
                .contains("-Xmx99m")
                .noneMatch(word -> word.contains("writer.heap"));
        assertThat(run(
                        Map.of("FRESHET_MEMORY_LIMIT", "512Mi", "KAFKA_PROCESS_ROLES", "controller"),
                        "freshet",
                        "server",
                        "--from-env"))
                .contains("-Xmx160m");
    }

    @ParameterizedTest
    @CsvSource({
        "0::/pod/node, '', memory.max, max",
        "4:memory:/pod/node, memory, memory.limit_in_bytes, 9223372036854771712"
    })
    void theLowestLimitOfAControlGroupAndItsParentsApplies(
            String membership, String mount, String file, String unlimited) throws Exception {
        Files.writeString(Files.createDirectories(home.resolve("proc/self")).resolve("cgroup"), membership + "\n");
        Path top = home.resolve("sys/fs/cgroup").resolve(mount);
        Files.writeString(Files.createDirectories(top.resolve("pod/node")).resolve(file), unlimited + "\n");
        Path script = Files.writeString(
                home.resolve("bin/limit"),
                "#!/usr/bin/env bash\nset -eu; . bin/freshet-memory.sh; freshet_cgroup_limit .\n");
        assertThat(script.toFile().setExecutable(true)).isTrue();
        assertThat(run(Map.of(), "limit")).isEmpty();

        Files.writeString(top.resolve(file), "2147483648\n");
        assertThat(run(Map.of(), "limit")).containsExactly("2048");
        Files.writeString(top.resolve("pod").resolve(file), "1073741824\n");
        assertThat(run(Map.of(), "limit")).containsExactly("1024");
    }

    @Test
    void aBrokerOfAnEarlierReleaseKeepsItsSizesIfTheyDoNotFitTheControlGroup() throws Exception {
        Path script = Files.writeString(home.resolve("bin/sizes"), """
                #!/usr/bin/env bash
                set -eu; . bin/freshet-env.sh; . bin/freshet-memory.sh
                freshet_cgroup_limit() { echo "$LIMIT"; }
                freshet_memory_opts "$@"
                echo "${NODE_MEMORY_OPTS:-previous sizes}"
                """);
        assertThat(script.toFile().setExecutable(true)).isTrue();
        Files.writeString(home.resolve("node.properties"), "log.dirs = old,other\r\n");
        Path wal = Files.createDirectories(home.resolve("old/wal")).resolve("block.wal");
        try (RandomAccessFile file = new RandomAccessFile(wal.toFile(), "rw")) {
            file.setLength(512 << 20);
        }

        assertThat(sizesUnder(2048, "--data", "new")).contains("-XX:MaxDirectMemorySize=672m");
        assertThat(sizesUnder(3072, "node.properties")).contains("-XX:MaxDirectMemorySize=1227m");
        assertThat(List.of(
                        sizesUnder(2048, "node.properties"),
                        sizesUnder(2048, "--data", "old"),
                        sizesUnder(2048, "--override", "cache.block.bytes=1073741824"),
                        sizesUnder(600)))
                .allSatisfy(output -> assertThat(output).contains("ignores the limit", "previous sizes"));
    }

    @ParameterizedTest
    @CsvSource({
        "127000, '', '', server, 7",
        "127000, 65536, kubernetes, server, 4",
        "127000, '', kubernetes, server, 1",
        "127000, '', '', up, 1",
        "24000, 65536, '', server, 1",
        "0, '', '', server, 1"
    })
    void aBrokerTakesAQuarterOfALargeMachine(
            int machineMib, String limitMib, String kubernetes, String command, int scale) throws Exception {
        Path script = home.resolve("bin/freshet-memory.sh");
        Files.writeString(
                script,
                Files.readString(script) + "freshet_machine_memory() { echo " + machineMib
                        + "; }\nfreshet_cgroup_limit() { echo " + limitMib + "; }\n");

        assertThat(run(Map.of("FRESHET_MEMORY_LIMIT", "", "KUBERNETES_SERVICE_HOST", kubernetes), "freshet", command))
                .contains("-Xmx" + scale + "g", "-XX:MaxDirectMemorySize=" + 3 * scale + "g")
                .filteredOn(word -> word.startsWith("-Dfreshet.memory.scale="))
                .isEqualTo(scale == 1 ? List.of() : List.of("-Dfreshet.memory.scale=" + scale));
    }

    @ParameterizedTest
    @CsvSource({"none, '', 4608m", "none, -Xmx2g, 4608m", "8Gi, '', 4608m", "6Gi, '', 3g", "12Gi, '', 6g"})
    void theBlockWalOfALargerMachineGetsDirectMemoryWithinTheLimit(String limit, String heap, String direct)
            throws Exception {
        try (RandomAccessFile file =
                new RandomAccessFile(home.resolve("block.wal").toFile(), "rw")) {
            file.setLength(2L << 30);
        }
        Map<String, String> environment = Map.of("FRESHET_MEMORY_LIMIT", limit, "KAFKA_HEAP_OPTS", heap);

        assertThat(run(environment, "freshet", "server", "--override", "wal.path=block.wal"))
                .contains("-XX:MaxDirectMemorySize=" + direct);
    }

    private String sizesUnder(int limitMib, String... arguments) throws Exception {
        String[] command =
                Stream.concat(Stream.of("sizes"), Stream.of(arguments)).toArray(String[]::new);
        return String.join("\n", run(Map.of("FRESHET_MEMORY_LIMIT", "", "LIMIT", "" + limitMib), command));
    }

    @Test
    void unpackedNativeLibrariesAreUsedOnlyWithTheirJars() throws Exception {
        Path unpacked = Files.createDirectories(home.resolve("lib/native"));
        Files.writeString(unpacked.resolve("jars.txt"), "rocksdbjni-1.jar\n");
        assertThat(run(Map.of(), "freshet", "server"))
                .singleElement()
                .asString()
                .contains("from another version");

        Files.createFile(home.resolve("lib/rocksdbjni-1.jar"));
        assertThat(run(Map.of("KAFKA_OPTS", "-Djava.library.path=/mine"), "freshet", "server"))
                .containsSubsequence("-Djava.library.path=/mine", "-Djava.library.path=" + unpacked + ":/mine");
        assertThat(run(Map.of(), "kafka-topics.sh")).contains("-Dorg.xerial.snappy.lib.path=" + unpacked + "/tools");
    }
}
