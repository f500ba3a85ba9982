// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.InstalledFeatures;
import io.freshet.broker.feature.Feature;
import io.freshet.http.Route;
import io.freshet.http.WebRoutes;
import io.freshet.objectstore.ObjectStore;
import io.freshet.objectstore.driver.StoreDriver;
import io.freshet.wal.slot.WalExtent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The rules of ARCHITECTURE.md as checks. Each failure explains its rule. */
class ArchitectureTest {
    private static final JavaClasses PRODUCT = ProductClasses.ALL;

    private static final DescribedPredicate<JavaClass> COMMANDS = describe("are commands", ModuleGraph::isCommand);
    private static final DescribedPredicate<JavaClass> ON_DEMAND =
            describe("are loaded on demand", type -> ModuleGraph.ON_DEMAND.contains(ModuleGraph.moduleOf(type)));
    private static final DescribedPredicate<JavaClass> FEATURES_IN_BROKER = describe(
            "are features in a broker",
            type -> ModuleGraph.features().contains(ModuleGraph.moduleOf(type)) && !ModuleGraph.isCommand(type));

    private static final Set<String> FORBIDDEN_CALLS = Set.of(
            "java.lang.System.currentTimeMillis",
            "java.lang.System.nanoTime",
            "java.lang.Math.random",
            "java.lang.Thread.<init>",
            "java.lang.Thread.sleep",
            "java.util.Random.<init>",
            "java.util.UUID.randomUUID",
            "java.util.Timer.<init>",
            "java.security.SecureRandom.<init>",
            "java.util.concurrent.ThreadLocalRandom.current",
            "java.util.concurrent.ForkJoinPool.<init>",
            "java.util.concurrent.ForkJoinPool.commonPool",
            "java.util.concurrent.ThreadPoolExecutor.<init>",
            "java.util.concurrent.ScheduledThreadPoolExecutor.<init>",
            "java.time.Instant.now",
            "java.time.Clock.systemUTC");

    private static final Set<String> BLOCKING_CALLS = Set.of(
            "java.util.concurrent.CompletableFuture.get",
            "java.util.concurrent.CompletableFuture.join",
            "java.util.concurrent.Future.get",
            "java.util.concurrent.CountDownLatch.await",
            "java.lang.Thread.join",
            "io.freshet.common.runtime.Waiting.on",
            "io.freshet.common.runtime.Waiting.onTries",
            "io.freshet.common.runtime.Waiting.get",
            "io.freshet.common.runtime.Waiting.forResponse",
            "io.freshet.common.runtime.Waiting.forAMoment");

    @TestFactory
    List<DynamicTest> modulesImportOnlyWhatTheGraphAllows() {
        return ModuleGraph.modules().stream()
                .map(module -> DynamicTest.dynamicTest(
                        module,
                        () -> noClasses()
                                .that(ModuleGraph.isIn(module))
                                .should()
                                .dependOnClassesThat(ModuleGraph.isForbiddenFor(module))
                                .because("the module graph keeps storage, quorum, network and each feature replaceable")
                                .check(PRODUCT)))
                .toList();
    }

    @Test
    void everyClassIsInAModuleOfTheGraph() {
        assertThat(PRODUCT.stream().map(ModuleGraph::moduleOf).distinct())
                .containsExactlyInAnyOrderElementsOf(ModuleGraph.modules());
    }

    @Test
    void packagesFollowModules() {
        assertThat(PRODUCT.stream().filter(JavaClass::isTopLevelClass))
                .allSatisfy(type -> assertThat(ModuleGraph.sourcesOf(ModuleGraph.moduleOf(type))
                                .resolve(type.getName().replace('.', '/') + ".java"))
                        .exists());
    }

    @Test
    void eachFeatureHasOneListedDefinitionAndAReadme() {
        assertThat(InstalledFeatures.ALL.stream().map(feature -> ModuleGraph.moduleOf(PRODUCT.get(feature.getClass()))))
                .as("the service file of FeatureDefinition in the module cli")
                .containsExactlyInAnyOrderElementsOf(ModuleGraph.features());
        assertThat(PRODUCT.stream()
                        .filter(type -> !type.isInterface() && type.isAssignableTo(Feature.class))
                        .map(ModuleGraph::moduleOf))
                .doesNotHaveDuplicates()
                .isSubsetOf(ModuleGraph.features());
        assertThat(ModuleGraph.features())
                .allSatisfy(feature ->
                        assertThat(Path.of("..", feature, "README.md")).exists());
    }

    @Test
    void featuresUseExactlyTheListedBrokerTypes() throws IOException {
        Path list = Path.of("..", "features", "broker-types.txt");
        List<String> listed = Files.readAllLines(list).stream()
                .filter(line -> !line.startsWith("#"))
                .toList();
        List<String> used = PRODUCT.that(FEATURES_IN_BROKER).stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(use -> use.getTargetClass().getBaseComponentType())
                .filter(ModuleGraph.isIn("broker"))
                .map(type -> type.getName().replaceFirst("\\$.*", ""))
                .distinct()
                .sorted()
                .toList();
        assertThat(used)
                .as("features may use only the broker types in %s", list)
                .isSubsetOf(listed);
        assertThat(listed)
                .as("remove the types that no feature uses from %s", list)
                .isSubsetOf(used);
    }

    @Test
    void aBrokerLoadsNeitherCommandsNorEnginesDirectly() {
        noClasses()
                .that(FEATURES_IN_BROKER)
                .should()
                .dependOnClassesThat(ON_DEMAND)
                .because("their libraries are not on a server's class path; use the interfaces of the api modules")
                .check(PRODUCT);
        noClasses()
                .that(not(COMMANDS))
                .and()
                .doNotImplement(FeatureDefinition.class)
                .should()
                .dependOnClassesThat(COMMANDS)
                .because("commands print, block and read the system clock")
                .check(PRODUCT);
    }

    @Test
    void callsBetweenNodesShareOneSendLoop() {
        noClasses()
                .that(not(COMMANDS))
                .and(not(ModuleGraph.isIn("rpc")))
                .should(callOneOf(Set.of("org.apache.kafka.clients.NetworkClient.<init>"), Set.of()))
                .because("SendLoop handles connections, timeouts and failures for all of them")
                .check(PRODUCT);
    }

    @Test
    void commandsShareOneHttpClient() {
        noClasses()
                .that(COMMANDS)
                .and()
                .doNotHaveSimpleName("NodeHttp")
                .should(callOneOf(
                        Set.of(
                                "java.net.http.HttpClient.send",
                                "org.apache.hc.client5.http.impl.classic.HttpClients.custom"),
                        Set.of()))
                .because("NodeHttp applies the credentials and explains failures")
                .check(PRODUCT);
    }

    @Test
    void takeoverAndRecoveryShareTheRuleForTheEndOfAWal() {
        JavaClass rule = PRODUCT.get(WalExtent.class);
        assertThat(rule.getDirectDependenciesToSelf().stream().map(use -> ModuleGraph.moduleOf(use.getOriginClass())))
                .contains("wal", "recovery");
        assertThat(rule.getDirectDependenciesFromSelf())
                .as("the rule does no I/O, so that every caller can use it")
                .noneMatch(use -> ModuleGraph.isIn("objectstore").test(use.getTargetClass()));
    }

    @Test
    void everyRouteOfTheServerDeclaresItsPermission() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.freshet.http..", "io.freshet.broker.http..")
                .should()
                .callMethod(WebRoutes.class, "add", Route.class)
                .because("HttpRoutes takes a Permission with each route, and the router below it does not")
                .check(PRODUCT);
    }

    @Test
    void storeWrappersForwardScans() {
        for (Class<?> port : List.of(ObjectStore.class, StoreDriver.class)) {
            assertThat(PRODUCT.stream()
                            .filter(type -> type.isAssignableTo(port))
                            .filter(type -> type.getFields().stream()
                                    .map(JavaField::getRawType)
                                    .anyMatch(field -> field.isAssignableTo(ObjectStore.class)
                                            || field.isAssignableTo(StoreDriver.class))))
                    .as("the default scan reads a whole directory bucket for each page")
                    .isNotEmpty()
                    .allMatch(type -> type.tryGetMethod("scan", String.class, ObjectStore.ScanPosition.class)
                            .isPresent());
        }
    }

    @Test
    void modulesHaveNoCycles() {
        slices().matching("io.freshet.(*)..").should().beFreeOfCycles().check(PRODUCT);
    }

    /** A module's root package holds its interfaces and what puts the parts together, so it may know all of them. */
    @Test
    void packagesBelowAModuleHaveNoCycles() {
        slices().matching("io.freshet.(*).(**)")
                .that(describe(
                        "are not the root of a module",
                        slice -> !ModuleGraph.modules()
                                .contains("features/" + slice.getNamePart(1) + "/" + slice.getNamePart(2))))
                .should()
                .beFreeOfCycles()
                .because("two packages that need each other can only be understood, and changed, as one")
                .check(PRODUCT);
    }

    @Test
    void coordinatorsStandOnRequestsAndPartitionsOnly() {
        String[] coordinators = {
            "io.freshet.broker.coordinator..",
            "io.freshet.broker.group..",
            "io.freshet.broker.share..",
            "io.freshet.broker.transaction.."
        };
        noClasses()
                .that()
                .resideInAnyPackage(coordinators)
                .should()
                .dependOnClassesThat(resideInAPackage("io.freshet.broker..")
                        .and(not(resideInAnyPackage(coordinators)))
                        .and(not(resideInAnyPackage(
                                "io.freshet.broker", // the declarations of features
                                "io.freshet.broker.api..",
                                "io.freshet.broker.partition..",
                                "io.freshet.broker.offsets..",
                                "io.freshet.broker.producerid.."))))
                .because("groups, share groups and transactions keep their state in partitions, as any client could,"
                        + " and know nothing of how a server is put together")
                .check(PRODUCT);
    }

    @Test
    void timeRandomnessAndThreadsComeInThroughTheRuntimePorts() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.freshet.common.runtime..", "..cli..", "io.freshet.command..")
                .should(callOneOf(FORBIDDEN_CALLS, Set.of()))
                .because("one seed must be able to replay everything: take Clock, Scheduler, Randomness or an executor"
                        + " instead")
                .check(PRODUCT);
    }

    @Test
    void nothingBlocksOutsideStartAndStop() {
        noClasses()
                .that(not(resideInAPackage("io.freshet.server..")).or(resideInAPackage("io.freshet.server.inspect..")))
                .and()
                .resideOutsideOfPackages(
                        "io.freshet.common.runtime..",
                        "..cli..",
                        "io.freshet.command..",
                        "io.freshet.recovery..", // runs on the thread of a command
                        "io.freshet.schemas.copy..", // runs on the threads of links and commands
                        "io.freshet.link..", // waits for the source cluster on its own threads
                        "io.freshet.console.change..", // serves requests on its own threads
                        "io.freshet.schemas.registry..", // serves requests on its own threads
                        "io.freshet.schemas.formats.client..", // called on the threads of tables and of schema lookups
                        "io.freshet.tables.engine..") // Iceberg blocks, so that module has threads of its own
                .and()
                .doNotHaveSimpleName("QuorumCatalogStore") // these four are called on those threads
                .and()
                .doNotHaveSimpleName("LazyTableService")
                .and()
                .doNotHaveSimpleName("TopicRegistry")
                .and()
                .doNotHaveSimpleName("TableSchemaUsers")
                .and()
                .doNotHaveSimpleName("TokenTransport") // these two run on the thread of AccessTokens
                .and()
                .doNotHaveSimpleName("AzureLibrary")
                .and()
                .doNotHaveSimpleName("ProxyRoutes") // probes on the threads that fetch credentials
                .should(callOneOf(BLOCKING_CALLS, Set.of("close")))
                .because("a blocked event loop or metadata thread stops every client; compose futures instead")
                .check(PRODUCT);
    }

    @Test
    void nettyStaysInTheNetworkModules() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.freshet.protocol..",
                        "io.freshet.http..",
                        "io.freshet.objectstore.http..",
                        "io.freshet.objectstore.s3..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .because("buffers cross modules as SharedBytes; reference counts of Netty stay behind it")
                .check(PRODUCT);
    }

    @Test
    void theAwsSdkStaysInTheS3Store() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.freshet.objectstore.s3..")
                .and()
                .doNotHaveSimpleName("ProxiedS3Clients") // implements an interface of Iceberg
                .should()
                .dependOnClassesThat()
                .resideInAPackage("software.amazon..")
                .because("other stores must not pay for S3's client, and its errors are mapped in one place")
                .check(PRODUCT);
    }

    @Test
    void icebergAndParquetStayInTheTableModule() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.freshet.tables.engine..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.iceberg..", "org.apache.parquet..", "org.apache.hadoop..")
                .because("a server loads these libraries when the first topic asks for a table, and only behind"
                        + " TableEngine")
                .check(PRODUCT);
    }

    @Test
    void kafkasServerLibrariesStayWhereTheyAreBridged() {
        noClasses()
                .that(not(FEATURES_IN_BROKER))
                .and()
                .resideOutsideOfPackages(
                        "io.freshet.broker..",
                        "io.freshet.server..",
                        "io.freshet.metadata..",
                        "io.freshet.recovery.backup..", // writes metadata and coordinator records without a node
                        "org.apache.kafka..")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                        "org.apache.kafka.server..",
                        "org.apache.kafka.raft..",
                        "org.apache.kafka.metadata..",
                        "org.apache.kafka.image..",
                        "org.apache.kafka.storage..",
                        "org.apache.kafka.coordinator..",
                        "org.apache.kafka.controller.."))
                .because("Kafka's internals change between releases: one place to fix")
                .check(PRODUCT);
    }

    @Test
    void raftsTypesStayInTheMetadataModule() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.freshet.metadata..", "io.freshet.broker.config..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.kafka.raft..")
                .because("the consensus engine stays replaceable behind MetadataLog")
                .check(PRODUCT);
    }

    @Test
    void staticsAreConstants() {
        fields().that()
                .areStatic()
                .and()
                .areDeclaredInClassesThat(
                        describe("are ours", type -> type.getPackageName().startsWith("io.freshet")))
                .should(beFinal())
                .because("a mutable static ties every test and every simulated broker in a process together")
                .check(PRODUCT);
    }

    @Test
    void onlyTheCommandLinePrints() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..cli..", "io.freshet.command..")
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .because("a server's words go to its log, where levels and time stamps are")
                .check(PRODUCT);
    }

    private static ArchCondition<JavaField> beFinal() {
        return new ArchCondition<>("be final") {
            @Override
            public void check(JavaField field, ConditionEvents events) {
                boolean fine = field.getModifiers().contains(JavaModifier.FINAL)
                        || field.getModifiers().contains(JavaModifier.SYNTHETIC);
                events.add(new SimpleConditionEvent(field, fine, field.getFullName() + " is a mutable static"));
            }
        };
    }

    /** @param exempt names of methods in which the calls are allowed */
    private static ArchCondition<JavaClass> callOneOf(Set<String> calls, Set<String> exempt) {
        return new ArchCondition<>("call one of " + new TreeSet<>(calls)) {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                type.getCodeUnits().stream()
                        .filter(unit -> !exempt.contains(unit.getName()))
                        .flatMap(unit -> unit.getCallsFromSelf().stream())
                        .filter(call -> calls.contains(nameOf(call)))
                        .forEach(call -> events.add(SimpleConditionEvent.satisfied(call, call.getDescription())));
            }
        };
    }

    private static String nameOf(JavaCall<?> call) {
        return call.getTargetOwner().getFullName() + "." + call.getTarget().getName();
    }
}
