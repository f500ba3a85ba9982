// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.tests.kit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the model of the replicated WAL's protocol with Spin. */
@NullMarked
@Slow.Storage
class ReplicatedWalSpinTest {
    private static final Path MODEL = Path.of("..", "wal", "design", "replicated-wal.pml");

    private final Path directory;

    ReplicatedWalSpinTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeAll
    static void assumePrograms() throws InterruptedException {
        ForeignClients.assumeInstalled("spin", "spin", "-V");
        ForeignClients.assumeInstalled("gcc", "gcc", "--version");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-DSLOTS=2",
                "-DSLOTS=1 -DNODES=4",
                "-DSLOTS=1 -DBROKERS=2",
                "-DSLOTS=1 -DBROKERS=2 -DMIXED_RULES=1",
                "-DSLOTS=1 -DBAD_DISKS=3 -DROLLBACK=0"
            })
    void thePropertiesHoldInEveryState(String options) throws Exception {
        assertThat(search(options, "-O1"))
                .contains("Full statespace search", "errors: 0")
                .doesNotContain("Search not completed", "max search depth too small");
    }

    @ParameterizedTest
    @CsvSource({
        "ONE_COPY, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "UNCHECKED_PUT, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "STALE_RESPONSE, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "STALE_CONFIRMATION, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "EARLY_ADMISSION, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "EARLY_WITHDRAWAL, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "EARLY_REPLACEMENT, acknowledgedBelowEnd, -DBAD_DISKS=0 -DNODES=4",
        "LEAVE_UNCOUNTED, readableBelowEnd, -DBAD_DISKS=1 -DNODES=4",
        "LEAVE_SEALED, readableBelowEnd, -DBAD_DISKS=1 -DNODES=4",
        "FENCED_CHANGE, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "CHECK_ONE_STORE, noCheckAfterEnd, -DBAD_DISKS=0",
        "CHECK_RESTARTED, noCheckAfterEnd, -DBAD_DISKS=0",
        "CHECK_WITHDRAWN, noCheckAfterEnd, -DBAD_DISKS=0",
        "NO_FENCE, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "TRUST_RESTARTED, acknowledgedBelowEnd, -DBAD_DISKS=1",
        "NO_STAMP, acknowledgedBelowEnd, -DBAD_DISKS=1",
        "FORGET_LOST, acknowledgedBelowEnd, -DBAD_DISKS=1",
        "ONE_VERIFIED, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "TRUST_LOST, acknowledgedBelowEnd, -DBAD_DISKS=2 -DROLLBACK=0",
        "UNREACHABLE_IS_LOST, acknowledgedBelowEnd, -DBAD_DISKS=1",
        "IGNORE_SPARE, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "ONLY_SEEN_TWICE, acknowledgedBelowEnd, -DBAD_DISKS=0",
        "ONLY_CURRENT, noNeedlessWait, -DBAD_DISKS=0",
        "NO_BUCKET_COPY, readableBelowEnd, -DBAD_DISKS=1",
        "NO_REPLICA_COPY, readableBelowEnd, -DBAD_DISKS=1",
        "DUPLICATE_PUT, acknowledgedBelowEnd, -DBAD_DISKS=0 -DBROKERS=2",
        "NOTE_REPLACES_SEAL, oneEnd, -DBAD_DISKS=0 -DBROKERS=2 -DMIXED_RULES=1",
        "OWN_END, oneEnd, -DBAD_DISKS=0 -DBROKERS=2"
    })
    void aPlantedBugIsFound(String bug, String property, String options) throws Exception {
        assertThat(search("-DSLOTS=1 -DBUG=" + bug + " " + options, "-O0")).contains("assertion violated " + property);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NOTE_SENT", "NOTE_COVERS_ITSELF"})
    void aPlantedBugInTheNoteOfAcknowledgmentsIsFound(String bug) throws Exception {
        assertThat(search("-DSLOTS=2 -DBUG=" + bug, "-O0")).contains("assertion violated readableBelowEnd");
    }

    /** This is a limit of the protocol: a node that is admitted after it has finished waiting counts as a bad disk. */
    @Test
    void aLateAdmissionOfALeavingNodeAndABadDiskCanLoseASlot() throws Exception {
        assertThat(search("-DSLOTS=1 -DNODES=4 -DLATE_ADMISSION=1", "-O0"))
                .contains("assertion violated readableBelowEnd");
    }

    /** This is a limit of the protocol: the loss of writes after the last stamp looks like a restart. */
    @Test
    void aLossAfterTheLastStampAndAnAbsentReplicaCanLoseASlot() throws Exception {
        assertThat(search("-DSLOTS=1 -DEXCUSE=0", "-O0")).contains("assertion violated acknowledgedBelowEnd");
    }

    /** This is a limit of the protocol, for the same reason. */
    @Test
    void aRollbackAndASecondBadDiskCanLoseASlot() throws Exception {
        assertThat(search("-DSLOTS=1 -DBAD_DISKS=2", "-O0")).contains("assertion violated acknowledgedBelowEnd");
    }

    /** The verifier ignores blocked processes ({@code -E}), because a takeover may wait forever. */
    private String search(String options, String optimization) throws IOException, InterruptedException {
        Files.copy(MODEL, directory.resolve("model.pml"));
        String script = "cd \"$DIRECTORY\" && spin " + options + " -a model.pml && gcc " + optimization
                + " -w -DSAFETY -DNOREDUCE -DMEMLIM=1024 -o pan pan.c && ./pan -E -n -m100000 -w22";
        String output = Command.exec(300, Map.of("DIRECTORY", directory.toString()), List.of("sh", "-c", script))
                .requireSuccess();
        System.out.println(options + "\n" + output);
        return output;
    }
}
