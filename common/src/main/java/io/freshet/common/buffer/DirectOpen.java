// SPDX-License-Identifier: Apache-2.0
package io.freshet.common.buffer;

import java.nio.file.OpenOption;

/** The JDK's option for O_DIRECT. It is looked up by name, because a reference to its class causes a warning that cannot be suppressed. */
public final class DirectOpen {
    public static final OpenOption OPTION = find();

    private DirectOpen() {}

    private static OpenOption find() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("The Java runtime lacks the module jdk.unsupported; use a complete JDK", e);
        }
    }
}
