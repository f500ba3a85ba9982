// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;

/** A Kubernetes TLS secret as cert-manager writes it: tls.key, tls.crt and ca.crt behind the symlink ..data. OpenSSL creates the contents. */
final class Secret {
    static final String EC = "ecparam -name prime256v1 -genkey";
    static final String LOCALHOST = "subjectAltName=DNS:localhost";

    final Path directory;
    private int serial;

    Secret(Path directory) throws Exception {
        this.directory = directory;
        for (String ca : List.of("ca", "other")) {
            openssl("req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 99 -subj /CN=" + ca
                    + " -keyout " + ca + ".key -out " + ca + ".pem");
        }
        for (String file : List.of("tls.key", "tls.crt", "ca.crt")) {
            Files.createSymbolicLink(directory.resolve(file), Path.of("..data", file));
        }
    }

    /** Creates a version whose certificate has the next serial number, starting at 1. */
    Path issue(String keyCommand, String ca, int days, String extensions) throws Exception {
        Path version = Files.createDirectory(directory.resolve("..v" + ++serial));
        String name = version.getFileName().toString();
        Files.writeString(version.resolve("tls.key"), openssl(keyCommand));
        Files.writeString(version.resolve("extensions"), extensions);
        openssl("req -new -subj /CN=node -passin pass:secret -key " + name + "/tls.key -out request.pem");
        openssl("x509 -req -in request.pem -CA " + ca + ".pem -CAkey " + ca + ".key -days " + days + " -set_serial "
                + serial + " -extfile " + name + "/extensions -out " + name + "/tls.crt");
        Files.copy(directory.resolve("ca.pem"), version.resolve("ca.crt"));
        return version;
    }

    /** Recent versions of OpenSSL reject a negative validity, so this waits for a certificate with none to expire. */
    Path issueExpired() throws Exception {
        Path version = issue(EC, "ca", 0, LOCALHOST);
        Instant expired = Instant.now().plusSeconds(1);
        await().until(() -> Instant.now().isAfter(expired));
        return version;
    }

    Path issue() throws Exception {
        return issue(EC, "ca", 30, LOCALHOST);
    }

    void mount(Path version) throws IOException {
        Path next = Files.createSymbolicLink(directory.resolve("..next"), version.getFileName());
        Files.move(next, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
    }

    String path(String file) {
        return directory.resolve(file).toString();
    }

    private String openssl(String arguments) throws Exception {
        Path errors = directory.resolve("errors");
        Process process;
        try {
            process = new ProcessBuilder(("openssl " + arguments).split(" "))
                    .directory(directory.toFile())
                    .redirectError(errors.toFile())
                    .start();
        } catch (IOException e) {
            return abort("OpenSSL is not installed");
        }
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
        return output;
    }
}
