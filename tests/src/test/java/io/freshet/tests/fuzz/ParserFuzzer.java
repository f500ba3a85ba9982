// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.fuzz;

import io.freshet.metadata.mirror.MirrorTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The methods that Jazzer calls; see {@code tests/fuzz-parsers.sh}. */
public final class ParserFuzzer {
    private static FuzzTarget target;

    private ParserFuzzer() {}

    static FuzzTarget target(String name) {
        return switch (name) {
            case "schemas" -> new SchemaTarget();
            case "records" -> new RecordTarget();
            case "objects" -> new ObjectTarget();
            case "slots" -> new SlotTarget();
            case "mirror" -> new MirrorTarget();
            default -> throw new IllegalArgumentException("There is no fuzz target " + name);
        };
    }

    /** @param arguments the name of the target, and the directory for its seeds */
    public static void fuzzerInitialize(String[] arguments) throws IOException {
        target = target(arguments[0]);
        List<byte[]> seeds = target.seeds();
        for (int i = 0; i < seeds.size(); i++) {
            Files.write(Path.of(arguments[1], "seed-" + i), seeds.get(i));
            // Instruments the classes before the timeout applies.
            target.accepts(seeds.get(i));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) {
        target.accepts(input.clone());
    }
}
