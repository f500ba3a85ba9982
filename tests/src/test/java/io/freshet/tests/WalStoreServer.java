// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import io.freshet.tests.nemesis.WalStoreProcess;
import java.io.OutputStream;
import java.nio.file.Path;

/** The main class of a {@link WalStoreProcess}. */
public final class WalStoreServer {
    private WalStoreServer() {}

    /** Arguments: directory, bucket, host and port. Runs until it is killed or its parent exits. */
    public static void main(String[] arguments) throws Exception {
        S3Server.start(Path.of(arguments[0]), arguments[1], arguments[2], Integer.parseInt(arguments[3]));
        System.out.println("ready");
        System.setOut(System.err); // the parent no longer reads the pipe
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(0);
    }
}
