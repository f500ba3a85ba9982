// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.inspect;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;

/** Writes pages as JSON. Made ready by the first page, not by the server's start, which would take longer. */
final class PageJson {
    private static final ObjectMapper JSON = new ObjectMapper();

    private PageJson() {}

    static String write(Object page) {
        try {
            return JSON.writeValueAsString(page);
        } catch (JsonProcessingException e) {
            throw new FreshetException(ErrorKind.INTERNAL, "Cannot write " + page.getClass() + " as JSON", e);
        }
    }
}
