// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.cpu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Turns;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@SuppressWarnings("try") // a job paces the thread until it is closed
class CpuGovernorTest {
    private static final Duration LAG = Duration.ofSeconds(60);
    private static final long STEP_NANOS = 500_000;

    private final FakeMachine machine = new FakeMachine();

    /** The share is 0.4 CPUs. */
    private final CpuGovernor governor = new CpuGovernor(20, machine, machine);

    private final RoundPacing pacing = new RoundPacing(governor, machine);

    /** Has two CPUs. Time passes only while a job works or pauses. */
    private static final class FakeMachine implements Machine, Clock {
        double otherCpus = 2;
        long nowNanos = -7_000_000_000L;
        long cpuNanos;
        long sampledNanos = nowNanos;
        long sampledCpuNanos;
        long longestPauseMs;

        @Override
        public int cpus() {
            return 2;
        }

        @Override
        public double load() {
            double own = (double) (cpuNanos - sampledCpuNanos) / (nowNanos - sampledNanos);
            sampledNanos = nowNanos;
            sampledCpuNanos = cpuNanos;
            return Math.min(1, (otherCpus + own) / 2);
        }

        @Override
        public long threadNanos() {
            return cpuNanos;
        }

        @Override
        public void pause(Duration time) {
            nowNanos += time.toNanos();
            longestPauseMs = Math.max(longestPauseMs, time.toMillis());
        }

        @Override
        public long wallMs() {
            return nowNanos / 1_000_000;
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }
    }

    /** Uses CPU in the thread's job, and returns the seconds that passed. */
    private double work(double cpuSeconds) {
        Turns.Pacer pacer = Objects.requireNonNull(Turns.paceWith(null));
        Turns.paceWith(pacer);
        long beganNanos = machine.nowNanos;
        for (long used = 0; used < cpuSeconds * 1e9; used += STEP_NANOS) {
            machine.nowNanos += STEP_NANOS;
            machine.cpuNanos += STEP_NANOS;
            pacer.pace();
        }
        return (machine.nowNanos - beganNanos) / 1e9;
    }

    /** Runs a round after a pause, and returns its seconds. */
    private double round(String topic, int afterSeconds, double cpuSeconds, BooleanSupplier isStopped) {
        machine.nowNanos += afterSeconds * 1_000_000_000L;
        long beganNanos = machine.nowNanos;
        pacing.run(topic, LAG, isStopped, mustEnd -> {
            assertThat(mustEnd.getAsBoolean()).isEqualTo(isStopped.getAsBoolean());
            work(cpuSeconds);
        });
        return (machine.nowNanos - beganNanos) / 1e9;
    }

    private double round(int afterSeconds, double cpuSeconds) {
        return round("orders", afterSeconds, cpuSeconds, () -> false);
    }

    @ParameterizedTest
    @CsvSource({"1, 0.02", "10, 0.2", "25, 0.5", "100, 1"})
    void aJobThatIsBehindGetsTheShareOfABusyMachine(int percent, double cpus) {
        try (CpuGovernor.Job ignored = new CpuGovernor(percent, machine, machine).behind()) {
            work(1);
            assertThat(10 / work(10)).isCloseTo(cpus, within(cpus / 20));
        }
        assertThat(machine.longestPauseMs).isLessThanOrEqualTo(250);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "0.4, 1", "1, 0.75", "1.3, 0.3", "2, 0.1", "NaN, 0.1", "-3, 0.1"})
    void maintenanceUsesSpareCpuAndAtLeastAQuarterOfTheShare(double otherCpus, double cpus) {
        machine.otherCpus = otherCpus;
        try (CpuGovernor.Job ignored = governor.maintenance()) {
            work(2);
            assertThat(10 / work(10)).isCloseTo(cpus, within(cpus / 20));
        }
    }

    @Test
    void followsTheLoadInBothDirections() {
        try (CpuGovernor.Job ignored = governor.maintenance()) {
            work(2);
            machine.otherCpus = 0;
            assertThat(work(10)).isBetween(10.0, 11.0);
            machine.otherCpus = 2;
            assertThat(work(10)).isBetween(85.0, 100.0);
        }
    }

    @Test
    void allJobsHaveOneShare() {
        double seconds = 0;
        for (int i = 0; i < 1_000; i++) {
            try (CpuGovernor.Job ignored = governor.behind()) {
                seconds += work(0.02);
            }
        }
        assertThat(20 / seconds).isCloseTo(0.4, within(0.02));
        assertThat(Turns.paceWith(null)).isNull();
    }

    @Test
    void onlyAJobThatIsBehindOnASaturatedMachineKeepsItsCore() {
        try (CpuGovernor.Job job = governor.maintenance()) {
            work(2);
            assertThat(job.pace()).isTrue();
            job.hurry();
            work(1);
            assertThat(job.pace()).isFalse();
            machine.otherCpus = 1;
            work(1);
            assertThat(job.pace()).isTrue();
        }
    }

    @Test
    void aRoundWithinItsLagGivesWay() {
        assertThat(round(0, 2)).as("the first round is behind").isLessThan(5);
        assertThat(round(30, 2)).isBetween(9.0, 10.0);
        assertThat(round(36, 2)).as("half of the remaining 14 s").isBetween(6.0, 7.5);
        assertThat(round(60, 2)).as("past its lag").isLessThan(5);
    }

    @Test
    void aRoundThatIsLargerThanExpectedGivesWayForTenSeconds() {
        round(0, 0.01);
        assertThat(round(30, 4.4)).isCloseTo(10 + 4 / 0.4, within(1.0));
    }

    @Test
    void aRoundWithinItsLagDoesNotWaitOnAQuietMachine() {
        machine.otherCpus = 0.2;
        round(0, 0.01);
        assertThat(round(30, 4)).isEqualTo(4);
    }

    @Test
    void aStoppedRoundHurriesAndLeavesItsTableBehind() {
        round(0, 0.01);
        assertThat(round("orders", 1, 2, () -> true)).isLessThan(5);
        assertThat(round(1, 2)).isLessThan(5);
    }

    @Test
    void remembersALimitedNumberOfTables() {
        round(0, 0.01);
        for (int i = 0; i < RoundPacing.MAX_TOPICS; i++) {
            round("topic-" + i, 0, 0, () -> false);
        }
        assertThat(round(1, 2)).isLessThan(5);
    }
}
