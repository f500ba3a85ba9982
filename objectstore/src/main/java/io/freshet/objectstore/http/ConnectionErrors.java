// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.http;

import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.stream.Stream;

/** Explains the failure of a request that got no response. */
public final class ConnectionErrors {
    public static final String CERTIFICATE_ADVICE =
            "check that the server's certificate is valid for the endpoint's host name,"
                    + " and that Java trusts its issuer (javax.net.ssl.trustStore)";

    private ConnectionErrors() {}

    /** Includes the root cause, which the messages of TLS errors omit. */
    public static String describe(Throwable error) {
        Throwable root = causes(error).reduce(error, (outer, inner) -> inner);
        String text = error.toString();
        return root.getMessage() == null || text.contains(root.getMessage()) ? text : text + ", caused by " + root;
    }

    public static boolean isCertificateRejected(Throwable error) {
        return causes(error).anyMatch(CertificateException.class::isInstance);
    }

    private static Stream<Throwable> causes(Throwable error) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(20);
    }
}
