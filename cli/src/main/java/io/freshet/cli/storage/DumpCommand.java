// SPDX-License-Identifier: Apache-2.0
package io.freshet.cli.storage;

import io.freshet.command.output.CommandOutput;
import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import io.freshet.common.stream.ObjectKeys;
import io.freshet.objectstore.ObjectStore.ObjectStat;
import io.freshet.recovery.OpenStore;
import io.freshet.recovery.WalObjects;
import io.freshet.storage.inspect.ObjectBytes;
import io.freshet.storage.inspect.ObjectName;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code freshet storage dump OBJECT}: what one object holds, and every damage in it. */
@Command(
        name = "dump",
        description = "Shows the contents of an object or WAL slot, and reports any damage. Exits with code 1 if it is"
                + " damaged.",
        mixinStandardHelpOptions = true)
final class DumpCommand implements Callable<Integer> {
    @Mixin
    CommandOutput print;

    @Mixin
    StoreOption storeOption;

    @Parameters(
            index = "0",
            paramLabel = "OBJECT",
            description = "An object ID, a key (data/… or wal/…), or a local file.")
    String object;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "data",
            description = "Read objects from this data directory of freshet up (default: ${DEFAULT-VALUE}).")
    Path data;

    @Option(names = "--records", description = "Also list the record batches.")
    boolean records;

    @Option(names = "--tail-only", description = "Do not read the data blocks.")
    boolean tailOnly;

    @SuppressWarnings("NullAway.Init")
    DumpCommand() {}

    @Override
    public Integer call() throws IOException {
        boolean isKey = object.startsWith(ObjectKeys.DATA_PREFIX) || object.startsWith(ObjectKeys.WAL_PREFIX);
        boolean isId = object.matches("[0-9]{1,18}");
        if (!isKey && !isId && Files.isRegularFile(Path.of(object))) {
            try (FileChannel file = FileChannel.open(Path.of(object), StandardOpenOption.READ)) {
                return dump(object, new FileBytes(file), nameOf(Path.of(object)));
            }
        }
        if (!isKey && !isId) {
            throw new FreshetException(
                    ErrorKind.INVALID,
                    "'" + object + "' is not an object ID, a key that starts with data/ or wal/, or an existing file");
        }
        String key = isId ? ObjectKeys.dataKey(Long.parseLong(object)) : object;
        try (OpenStore store = OpenStore.open(uri())) {
            Optional<List<String>> note = WalObjects.describe(store, key);
            if (note.isPresent()) {
                note.get().forEach(line -> print.text("%s", line));
                print.json(new Note(key, note.get()));
                return 0;
            }
            ObjectStat stat = store.stat(key).orElseThrow(() -> missing(store, key));
            return dump(key, store.bytes(key, stat.sizeBytes()), ObjectName.of(key));
        }
    }

    /** The JSON document of a WAL's placement or end, or of a store's mark. */
    record Note(String name, List<String> lines) {}

    private static FreshetException missing(OpenStore store, String key) {
        List<String> others = WalObjects.otherStores(store, key);
        return new FreshetException(
                ErrorKind.MISSING,
                store.describe() + " has no object " + key
                        + (others.isEmpty()
                                ? "; check the ID and the bucket"
                                : "; the slots of this WAL are in other stores, so pass one of these as --bucket: "
                                        + String.join(" ", others)));
    }

    private String uri() {
        return storeOption
                .uri()
                .or(() -> StoreOption.inDirectory(data))
                .orElseThrow(() -> new FreshetException(
                        ErrorKind.INVALID,
                        "No object store is specified, and " + data
                                + " does not contain one; use --bucket URI, --config FILE or --data DIR"));
    }

    /** In a directory-backed object store, a file's path ends with its key. Any other file name carries no information. */
    private static ObjectName nameOf(Path file) {
        Path full = file.toAbsolutePath().normalize();
        for (int parts : new int[] {3, 4}) {
            if (full.getNameCount() >= parts) {
                ObjectName name = ObjectName.of(full.subpath(full.getNameCount() - parts, full.getNameCount())
                        .toString()
                        .replace(File.separatorChar, '/'));
                if (!(name instanceof ObjectName.Unknown)) {
                    return name;
                }
            }
        }
        return new ObjectName.Unknown();
    }

    private int dump(String name, ObjectBytes bytes, ObjectName promise) {
        return new ObjectDump(print, records, tailOnly).run(name, bytes, promise) ? 0 : 1;
    }

    /** A local file. */
    private record FileBytes(FileChannel file) implements ObjectBytes {
        @Override
        public long sizeBytes() {
            try {
                return file.size();
            } catch (IOException e) {
                throw failed(e);
            }
        }

        @Override
        public ByteBuffer read(long position, int length) {
            ByteBuffer target = ByteBuffer.allocate(length);
            try {
                while (target.hasRemaining()) {
                    if (file.read(target, position + target.position()) < 0) {
                        throw new FreshetException(
                                ErrorKind.CORRUPT, "The file ends before position " + (position + length));
                    }
                }
            } catch (IOException e) {
                throw failed(e);
            }
            return target.flip();
        }

        private static FreshetException failed(IOException e) {
            return new FreshetException(ErrorKind.UNAVAILABLE, "Cannot read the file: " + e.getMessage(), e);
        }
    }
}
