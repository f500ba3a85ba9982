// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/** A Kerberos server of MIT's for one test, with a database of its own. */
final class KerberosRealm implements AutoCloseable {
    static final String NAME = "FRESHET.TEST";

    /** Where Debian has the programs that only administrators start. */
    private static final String PROGRAMS = "/usr/sbin/";

    private final Path directory;
    private final int port;
    private final Process server;

    private KerberosRealm(Path directory, int port) throws IOException, InterruptedException {
        this.directory = directory;
        this.port = port;
        Files.writeString(configuration(), """
                [libdefaults]
                  default_realm = %1$s
                  dns_lookup_realm = false
                  dns_lookup_kdc = false
                  dns_canonicalize_hostname = false
                  rdns = false
                  udp_preference_limit = 1
                [realms]
                  %1$s = {
                    kdc = 127.0.0.1:%2$d
                  }
                """.formatted(NAME, port));
        Files.writeString(directory.resolve("kdc.conf"), """
                [kdcdefaults]
                  kdc_listen = 127.0.0.1:%2$d
                  kdc_tcp_listen = 127.0.0.1:%2$d
                [realms]
                  %1$s = {
                    database_name = %3$s/principal
                    key_stash_file = %3$s/stash
                  }
                """.formatted(NAME, port, directory));
        run("kdb5_util", "create", "-s", "-r", NAME, "-P", "master secret");
        ProcessBuilder start = new ProcessBuilder(PROGRAMS + "krb5kdc", "-n")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("krb5kdc.log").toFile());
        start.environment().putAll(environment());
        this.server = start.start();
    }

    static void assumeInstalled() throws InterruptedException {
        for (String program : List.of("krb5kdc", "kadmin.local")) {
            ForeignClients.assumeInstalled(
                    "Kerberos (Debian packages krb5-kdc and krb5-admin-server)",
                    "/usr/bin/test",
                    "-x",
                    PROGRAMS + program);
        }
    }

    static KerberosRealm start(Path directory) throws IOException, InterruptedException {
        Files.createDirectories(directory);
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        KerberosRealm realm = new KerberosRealm(directory, port);
        try {
            Awaitility.await("the Kerberos server listens")
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .until(realm::responds);
            return realm;
        } catch (RuntimeException e) {
            realm.close();
            throw e;
        }
    }

    private boolean responds() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        }
    }

    /** The file that clients read, {@code krb5.conf}. */
    Path configuration() {
        return directory.resolve("krb5.conf");
    }

    Map<String, String> environment() {
        return Map.of(
                "KRB5_CONFIG", configuration().toString(),
                "KRB5_KDC_PROFILE", directory.resolve("kdc.conf").toString());
    }

    /** Makes a principal and gives the file with its key. */
    Path newKey(String principal) throws IOException, InterruptedException {
        Path key = directory.resolve(principal.replace('/', '-') + ".keytab");
        run("kadmin.local", "-r", NAME, "-q", "addprinc -randkey " + principal);
        run("kadmin.local", "-r", NAME, "-q", "ktadd -k " + key + " " + principal);
        assertThat(key).exists();
        return key;
    }

    private void run(String program, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(arguments));
        command.add(0, PROGRAMS + program);
        Command done = Command.exec(30, environment(), command);
        assertThat(done.code()).as(done.output() + done.errors()).isZero();
    }

    @Override
    public void close() {
        server.destroy();
        server.onExit().join();
    }
}
