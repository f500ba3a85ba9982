// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A certificate authority of a test, made by the JDK's keytool. All passwords are {@link #PASSWORD}. */
final class Certificates {
    static final String PASSWORD = "test-secret";

    private static final char[] SECRET = PASSWORD.toCharArray();
    private static final String KEY = "key";
    private static final String ISSUED = "issued";

    private final Path directory;
    private final Path authority;
    private final Certificate root;

    Certificates(Path directory) throws IOException, InterruptedException, GeneralSecurityException {
        this.directory = Files.createDirectories(directory);
        this.authority = directory.resolve("ca.p12");
        keytool(
                "-genkeypair",
                "-alias",
                KEY,
                "-keyalg",
                "EC",
                "-dname",
                "CN=Test CA",
                "-ext",
                "bc:c",
                "-keystore",
                authority + "");
        this.root = KeyStore.getInstance(authority.toFile(), SECRET).getCertificate(KEY);
        Files.writeString(trusted(), pem("CERTIFICATE", root.getEncoded()));
    }

    /** The authority's certificate in PEM, for clients to trust. */
    Path trusted() {
        return directory.resolve("ca.pem");
    }

    /**
     * A key with a certificate, in a PKCS12 store of its own.
     *
     * @param name such as {@code CN=alice,OU=People}
     * @param san such as {@code dns:localhost,ip:127.0.0.1}
     * @param startsInDays when the certificate begins to hold; at most 0
     */
    Path issue(String file, String name, String san, int startsInDays, int days)
            throws IOException, InterruptedException, GeneralSecurityException {
        // keytool signs a new key in the same run only if the authority is in the same store.
        Path store = Files.copy(authority, directory.resolve(file), StandardCopyOption.REPLACE_EXISTING);
        keytool(
                "-genkeypair",
                "-alias",
                ISSUED,
                "-keyalg",
                "EC",
                "-dname",
                name,
                "-keystore",
                store + "",
                "-signer",
                KEY,
                "-ext",
                "san=" + san,
                "-startdate",
                "-" + -startsInDays + "d",
                "-validity",
                days + "");
        KeyStore keys = KeyStore.getInstance(store.toFile(), SECRET);
        keys.setKeyEntry(
                KEY, keys.getKey(ISSUED, SECRET), SECRET, new Certificate[] {keys.getCertificate(ISSUED), root});
        keys.deleteEntry(ISSUED);
        return save(keys, store);
    }

    /** The content of {@code store} in Java's own format. */
    Path asJks(Path store) throws IOException, GeneralSecurityException {
        KeyStore from = KeyStore.getInstance(store.toFile(), SECRET);
        KeyStore jks = KeyStore.getInstance("JKS");
        jks.load(null, null);
        jks.setKeyEntry(KEY, from.getKey(KEY, SECRET), SECRET, from.getCertificateChain(KEY));
        return save(jks, directory.resolve(store.getFileName() + ".jks"));
    }

    /** Key and chain of {@code store} as one PEM file. */
    Path asPem(Path store) throws IOException, GeneralSecurityException {
        KeyStore keys = KeyStore.getInstance(store.toFile(), SECRET);
        StringBuilder text =
                new StringBuilder(pem("PRIVATE KEY", keys.getKey(KEY, SECRET).getEncoded()));
        for (Certificate certificate : keys.getCertificateChain(KEY)) {
            text.append(pem("CERTIFICATE", certificate.getEncoded()));
        }
        return Files.writeString(directory.resolve(store.getFileName() + ".key.pem"), text);
    }

    private static Path save(KeyStore keys, Path file) throws IOException, GeneralSecurityException {
        try (OutputStream out = Files.newOutputStream(file)) {
            keys.store(out, SECRET);
        }
        return file;
    }

    private static String pem(String what, byte[] bytes) {
        String text = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                .encodeToString(bytes);
        return "-----BEGIN " + what + "-----\n" + text + "\n-----END " + what + "-----\n";
    }

    private static void keytool(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(Arrays.asList(arguments));
        command.addAll(List.of("-storepass", PASSWORD, "-J-XX:TieredStopAtLevel=1", "-J-Xshare:auto"));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String reported = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(60, TimeUnit.SECONDS) || process.exitValue() != 0) {
            throw new IllegalStateException(command + " failed: " + reported);
        }
    }
}
