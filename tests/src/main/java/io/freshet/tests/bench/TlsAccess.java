// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** One key for either server's TLS listener, and what a client needs to trust it. */
public final class TlsAccess {
    private static final String PASSWORD = "benchmark";

    private final Path keys;

    private TlsAccess(Path keys) {
        this.keys = keys;
    }

    /** Makes the key in {@code directory}, with the JDK's own tool. */
    public static TlsAccess create(Path directory) throws IOException, InterruptedException {
        Path keys = directory.resolve("server.p12");
        Files.deleteIfExists(keys);
        Process created = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-alias",
                        "server",
                        "-keyalg",
                        "RSA",
                        "-keysize",
                        "2048",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "san=ip:127.0.0.1,dns:localhost",
                        "-storetype",
                        "PKCS12",
                        "-keystore",
                        keys.toString(),
                        "-storepass",
                        PASSWORD)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool.log").toFile())
                .start();
        if (created.waitFor() != 0) {
            throw new IOException("keytool made no key; see " + directory.resolve("keytool.log"));
        }
        return new TlsAccess(keys);
    }

    public Map<String, String> server() {
        return Map.of(
                "ssl.keystore.type",
                "PKCS12",
                "ssl.keystore.location",
                keys.toString(),
                "ssl.keystore.password",
                PASSWORD);
    }

    Map<String, String> client() {
        return Map.of(
                "security.protocol",
                "SSL",
                "ssl.cipher.suites",
                "TLS_AES_256_GCM_SHA384",
                "ssl.truststore.type",
                "PKCS12",
                "ssl.truststore.location",
                keys.toString(),
                "ssl.truststore.password",
                PASSWORD);
    }
}
