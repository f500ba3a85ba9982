// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.freshet.tests.MavenJars;
import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** The Protobuf files of large public APIs, and the compiler, from Maven Central. */
final class PublicApis {
    private static final String PROTOBUF_VERSION = "4.35.0";
    private static final String GOOGLE = "com.google.api.grpc:proto-google-";
    private static final String[] ARTIFACTS = {
        "com.google.protobuf:protoc:" + PROTOBUF_VERSION + ":exe:" + platform(),
        "com.google.protobuf:protobuf-java:" + PROTOBUF_VERSION,
        "com.google.api-ads:google-ads-stubs-v22:41.0.0",
        GOOGLE + "common-protos:2.63.2",
        GOOGLE + "analytics-admin-v1alpha:0.98.0",
        GOOGLE + "cloud-aiplatform-v1:3.93.0",
        GOOGLE + "cloud-compute-v1:1.98.0",
        GOOGLE + "cloud-dialogflow-v2:4.94.0",
        GOOGLE + "cloud-dialogflow-cx-v3:0.99.0",
        GOOGLE + "cloud-discoveryengine-v1:0.84.0",
        GOOGLE + "cloud-dlp-v2:3.92.0",
        GOOGLE + "cloud-pubsub-v1:1.132.0",
        GOOGLE + "cloud-retail-v2:2.90.0",
        GOOGLE + "cloud-securitycenter-v1:2.96.0",
        GOOGLE + "cloud-securitycenter-v2:2.96.0",
        "build.buf:protovalidate:1.0.0",
        "io.envoyproxy.controlplane:api:1.0.49",
        "io.grpc:grpc-services:1.81.0",
        "io.opentelemetry.proto:opentelemetry-proto:1.5.0-alpha"
    };

    private final List<Path> artifacts;

    PublicApis() throws IOException, InterruptedException {
        String name = "public-apis-" + Integer.toHexString(Arrays.hashCode(ARTIFACTS));
        try (Stream<Path> files = Files.list(MavenJars.resolve(name, ARTIFACTS))) {
            artifacts = files.sorted().toList();
        }
    }

    private static String platform() {
        return (System.getProperty("os.name").startsWith("Mac") ? "osx-" : "linux-")
                + (System.getProperty("os.arch").equals("aarch64") ? "aarch_64" : "x86_64");
    }

    /** Extracts the .proto files of all jars. Google's common files come after the copies in Envoy's jar, and replace them. */
    void extract(Path directory) throws IOException {
        for (Path jar : artifacts(".*\\.jar")) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (String name : entries(zip, "[\\w/-]+\\.proto")) {
                    Files.createDirectories(directory.resolve(name).getParent());
                    try (InputStream in = zip.getInputStream(zip.getEntry(name))) {
                        Files.write(directory.resolve(name), in.readAllBytes());
                    }
                }
            }
        }
    }

    /** The jar of Google Ads has only generated classes. Returns their descriptors, each after its imports. */
    List<FileDescriptorProto> googleAds() throws IOException, ReflectiveOperationException {
        Path jar = artifacts("google-ads-stubs-v.*").get(0);
        Set<FileDescriptor> files = new LinkedHashSet<>();
        try (ZipFile zip = new ZipFile(jar.toFile());
                URLClassLoader classes = new URLClassLoader(
                        new URL[] {jar.toUri().toURL()}, getClass().getClassLoader())) {
            for (String name : entries(zip, "[\\w/]+Proto\\.class")) {
                Class<?> generated =
                        classes.loadClass(name.replace(".class", "").replace('/', '.'));
                if (generated.getMethod("getDescriptor").invoke(null) instanceof FileDescriptor file) {
                    collect(file, files);
                }
            }
        }
        return files.stream().map(FileDescriptor::toProto).toList();
    }

    private static void collect(FileDescriptor file, Set<FileDescriptor> files) {
        if (!files.contains(file)) {
            file.getDependencies().forEach(imported -> collect(imported, files));
            files.add(file);
        }
    }

    /** Runs protoc on all files in the directory. Returns their descriptors, each after its imports. */
    List<FileDescriptorProto> compile(Path directory) throws IOException, InterruptedException {
        Path protoc = artifacts("protoc-.*\\.exe").get(0);
        assertThat(protoc.toFile().setExecutable(true)).isTrue();
        Path output = directory.resolve("descriptors");
        List<String> command = new ArrayList<>(
                List.of(protoc.toString(), "--include_imports", "--retain_options", "-I" + directory, "-o" + output));
        try (Stream<Path> files = Files.walk(directory)) {
            files.map(Path::toString)
                    .filter(name -> name.endsWith(".proto"))
                    .sorted()
                    .forEach(command::add);
        }
        Command result = Command.exec(120, Map.of(), command);
        assertThat(result.code())
                .as(() -> result.errors().replaceAll(".* warning: .*\n", ""))
                .isZero();
        return FileDescriptorSet.parseFrom(Files.readAllBytes(output)).getFileList();
    }

    private List<Path> artifacts(String pattern) {
        return artifacts.stream()
                .filter(file -> file.getFileName().toString().matches(pattern))
                .toList();
    }

    private static List<String> entries(ZipFile zip, String pattern) {
        return zip.stream()
                .map(ZipEntry::getName)
                .filter(Pattern.compile(pattern).asMatchPredicate())
                .toList();
    }
}
