// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;

/**
 * A changed copy of one of the product's classes. Servers load it instead of the original if their {@code CLASSPATH} names its directory.
 *
 * @param source relative to the root of the source tree
 * @param original text that occurs exactly once in it
 */
record PlantedBug(String source, String original, String replacement) {
    void compileInto(Path directory) throws IOException {
        Path file = Path.of("..", source);
        String text = Files.readString(file);
        assertThat(text).as("if %s has changed, adapt the planted bug", source).containsOnlyOnce(original);
        Path changed = Files.createDirectories(directory).resolve(file.getFileName());
        Files.writeString(changed, text.replace(original, replacement));
        String[] arguments = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", directory.toString(), changed.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();
    }
}
