// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.http;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** A name and a password as HTTP Basic sends them. */
record BasicCredentials(String user, String password) {
    private static final String SCHEME = "basic ";

    static boolean isBasic(String header) {
        return header.regionMatches(true, 0, SCHEME, 0, SCHEME.length());
    }

    /** @throws FreshetException INVALID if the header is broken; the message has nothing of it */
    static BasicCredentials of(String header) {
        try {
            byte[] bytes =
                    Base64.getDecoder().decode(header.substring(SCHEME.length()).strip());
            String both = new String(bytes, StandardCharsets.UTF_8);
            int colon = both.indexOf(':');
            if (colon > 0) {
                return new BasicCredentials(both.substring(0, colon), both.substring(colon + 1));
            }
        } catch (IllegalArgumentException e) {
            // said below, without what was sent
        }
        throw new FreshetException(
                ErrorKind.INVALID, "The Authorization: Basic header must contain USER:PASSWORD in Base64");
    }

    /** Without the password, wherever it is written. */
    @Override
    public String toString() {
        return user;
    }
}
