// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.List;

/** Parsers that are fuzzed together. A target works in memory and opens no connection. */
public interface FuzzTarget {
    /** Valid inputs. */
    List<byte[]> seeds();

    /** Returns whether the input is valid. Anything that it throws is a finding. It may modify {@code input}. */
    boolean accepts(byte[] input);

    /** Returns false if {@code parser} fails with a documented error. */
    static boolean succeeds(Runnable parser, ErrorKind... documented) {
        try {
            parser.run();
            return true;
        } catch (FreshetException e) {
            if (List.of(documented).contains(e.kind())) {
                return false;
            }
            throw e;
        }
    }
}
