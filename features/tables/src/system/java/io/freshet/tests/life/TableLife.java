// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.life;

import io.freshet.tests.kit.Incidents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import org.apache.kafka.common.utils.Utils;

/** Runs the lives of seeds on one broker. This is the main class of {@code tests/table-life.sh}. */
public final class TableLife {
    /** So many lives run at the same time and share a crash, because a restart costs more than a life. */
    private static final int GROUP_SIZE = 8;

    private TableLife() {}

    /** The arguments are a directory, the first seed and the count. */
    public static void main(String[] args) throws Exception {
        long first = Long.parseLong(args[1]);
        Path directory = Files.createTempDirectory(Path.of(args[0]), "seeds-" + first + "-");
        List<String> failures = new ArrayList<>(run(
                directory,
                LongStream.range(first, first + Long.parseLong(args[2])).boxed().toList()));
        Incidents.takeExcept().forEach(incident -> {
            System.out.println(incident);
            failures.add(incident);
        });
        if (failures.isEmpty()) {
            Utils.delete(directory.toFile());
            System.out.println("All seeds passed");
        } else {
            System.out.println(failures.size() + " failures. The tables and the broker's log are in " + directory);
        }
        System.exit(failures.isEmpty() ? 0 : 1);
    }

    /** Prints the outcome of each seed, and returns the reports of those that failed. */
    static List<String> run(Path directory, List<Long> seeds) throws Exception {
        List<String> failures = new ArrayList<>();
        try (Lake lake = new Lake(directory)) {
            for (List<Long> group :
                    seeds.stream().gather(Gatherers.windowFixed(GROUP_SIZE)).toList()) {
                List<Life> lives =
                        group.stream().map(seed -> new Life(seed, lake)).toList();
                together(lives, Life::runUntilCrash);
                together(lives, Life::prepareCrash);
                lake.crash(new SplittableRandom(group.getFirst()).nextLong(2 * Plan.LAG_MS));
                together(lives, Life::runAfterCrash);
                lives.stream().filter(Life::hasFailed).map(Life::report).forEach(failures::add);
            }
        }
        return failures;
    }

    private static void together(List<Life> lives, Consumer<Life> part) {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            lives.forEach(life -> threads.execute(() -> part.accept(life)));
        }
    }
}
