// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.sim.Simulated;
import java.io.File;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Test classes carry the tags by which the build selects them. */
class TiersTest {
    private static final Path SOURCES = Path.of("src", "test", "java");

    /** The system tests of the fast tier. */
    private static final Set<Class<?>> FAST = Set.of(KillNineST.class, JavaClientST.class);

    /** The sample of Kafka's tests in {@code tests/oracle}. */
    private static final String KAFKA = "kafka";

    @Test
    void everySystemTestHasASubject() throws Exception {
        assertThat(classes("ST"))
                .containsAll(FAST)
                .filteredOn(type -> !FAST.contains(type) && !hasSubject(type))
                .as("system tests without a subject; add one of the annotations in Slow, such as @Slow.Tables")
                .isEmpty();
    }

    /** Without a subject, such a test would run in the fast tier, but not in CI. */
    @Test
    void everyLongTestHasASubject() throws Exception {
        for (Class<?> type : classes("T")) {
            assertThat(Stream.<AnnotatedElement>concat(Stream.of(type), Stream.of(type.getDeclaredMethods())))
                    .filteredOn(element -> element.isAnnotationPresent(LongRun.class))
                    .allMatch(element -> hasSubject(type) || hasSubject(element), "has a subject");
        }
    }

    @Test
    void everySimulationRunsWithConstantHashCodes() throws Exception {
        assertThat(classes("Test"))
                .filteredOn(type -> type.getPackageName().startsWith(Simulated.class.getPackageName()))
                .isNotEmpty()
                .allMatch(type -> type.isAnnotationPresent(Simulated.class), "has @Simulated");
    }

    /** A misspelled subject would select nothing, and the build would pass. */
    @Test
    void theRequestedSubjectsExist() {
        Stream<String> tags = Stream.of(Slow.class.getClasses())
                .flatMap(subject -> Stream.of(subject.getAnnotationsByType(Tag.class)))
                .map(Tag::value)
                .filter(tag -> !tag.equals(Slow.TAG));

        assertThat(System.getProperty("subject", KAFKA).split(","))
                .as("-Dsubject")
                .isSubsetOf(Stream.concat(tags, Stream.of(KAFKA)).toList());
    }

    private static boolean hasSubject(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(annotation -> Slow.class.equals(annotation.getEnclosingClass()));
    }

    private static List<Class<?>> classes(String suffix) throws IOException, ClassNotFoundException {
        List<Class<?>> classes = new ArrayList<>();
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(path -> path.toString().endsWith(suffix + ".java"))
                    .toList()) {
                String name =
                        SOURCES.relativize(file).toString().replace(".java", "").replace(File.separatorChar, '.');
                classes.add(Class.forName(name, false, TiersTest.class.getClassLoader()));
            }
        }
        return classes;
    }
}
