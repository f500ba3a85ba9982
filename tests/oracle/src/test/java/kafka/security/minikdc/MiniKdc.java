// SPDX-License-Identifier: Apache-2.0
package kafka.security.minikdc;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.apache.kerby.kerberos.kerb.KrbException;
import org.apache.kerby.kerberos.kerb.server.SimpleKdcServer;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the place of Kafka's Kerberos server, which needs Apache Directory. Java keeps the first Kerberos configuration of a process,
 * so all tests and all brokers share one server, which ends with this process.
 */
@NullMarked
public final class MiniKdc {
    private static final String REALM = "EXAMPLE.COM";

    private static final Path DIRECTORY = Path.of("target", "kerberos").toAbsolutePath();
    private static final SimpleKdcServer SERVER = open();

    public MiniKdc(Properties unusedSettings, File unusedDirectory) {}

    public static Properties createConfig() {
        return new Properties();
    }

    /** The client configuration file with the server's address. */
    public static Path configuration() {
        return DIRECTORY.resolve("krb5.conf");
    }

    private static SimpleKdcServer open() {
        try {
            SimpleKdcServer server = new SimpleKdcServer();
            server.setWorkDir(Files.createDirectories(DIRECTORY).toFile());
            server.setKdcRealm(REALM);
            server.setKdcHost("127.0.0.1");
            server.setAllowUdp(false);
            server.init();
            server.start();
            return server;
        } catch (IOException | KrbException e) {
            throw new IllegalStateException("The Kerberos server does not start", e);
        }
    }

    public void start() {}

    public void createPrincipal(File keytab, List<String> names) throws IOException, KrbException {
        Files.deleteIfExists(keytab.toPath());
        for (String name : names) {
            String principal = name + "@" + REALM;
            if (SERVER.getKadmin().getPrincipal(principal) == null) {
                SERVER.createPrincipal(principal);
            }
            SERVER.exportPrincipal(principal, keytab);
        }
    }

    public void stop() {}
}
