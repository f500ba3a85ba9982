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
import java.util.regex.Pattern;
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
        assertThat(System.getProperty("subject", KAFKA).split(","))
                .as("-Dsubject")
                .isSubsetOf(Stream.concat(subjects(), Stream.of(KAFKA)).toList());
    }

    /** Other modules cannot use {@link Slow}, so they spell out its tags. */
    @Test
    void everySlowTagIsFollowedByASubject() throws IOException {
        Pattern withoutSubject = Pattern.compile("@Tag\\(\"slow\"\\)(?!\\s+@Tag\\(\"("
                + String.join("|", subjects().toList()) + ")\"\\))");
        for (Path root : SourceTree.roots("test")) {
            for (Path file : sources(root, "")) {
                assertThat(withoutSubject.matcher(Files.readString(file)).find())
                        .as("%s has a slow test without a subject", file)
                        .isFalse();
            }
        }
    }

    private static Stream<String> subjects() {
        return Stream.of(Slow.class.getClasses())
                .flatMap(subject -> Stream.of(subject.getAnnotationsByType(Tag.class)))
                .map(Tag::value)
                .filter(tag -> !tag.equals(Slow.TAG));
    }

    private static boolean hasSubject(AnnotatedElement element) {
        return Stream.of(element.getAnnotations())
                .map(Annotation::annotationType)
                .anyMatch(annotation -> Slow.class.equals(annotation.getEnclosingClass()));
    }

    private static List<Class<?>> classes(String suffix) throws IOException, ClassNotFoundException {
        List<Class<?>> classes = new ArrayList<>();
        List<Path> roots = new ArrayList<>(SourceTree.roots("system"));
        roots.add(SOURCES);
        for (Path root : roots) {
            for (Path file : sources(root, suffix)) {
                String name =
                        root.relativize(file).toString().replace(".java", "").replace(File.separatorChar, '.');
                classes.add(Class.forName(name, false, TiersTest.class.getClassLoader()));
            }
        }
        return classes;
    }

    private static List<Path> sources(Path root, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(path -> path.toString().endsWith(suffix + ".java"))
                    .toList();
        }
    }
}
