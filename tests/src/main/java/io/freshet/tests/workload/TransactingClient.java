// SPDX-License-Identifier: Apache-2.0
package io.freshet.tests.workload;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.KafkaException;

/**
 * Makes one transaction after the other; dies now and then and leaves one open, which its successor ends if it has the same
 * transactional id, and the coordinator when its time is over if not. One thread.
 */
final class TransactingClient implements Runnable {
    private static final int MAX_PAUSE_MS = 60;
    private static final Duration LAST_COMMIT = Duration.ofSeconds(60);

    private final WorkloadState state;
    private final Random random;
    private final double lifeSeconds;
    private final int number;
    private final LongAdder commits = new LongAdder();
    private final int maxPauseMs;
    private int names;

    TransactingClient(WorkloadState state, WorkloadOptions options, int number) {
        this.maxPauseMs = options.isSteady ? 1 : MAX_PAUSE_MS * options.slowdown;
        this.state = state;
        this.random = new Random(options.seed + 2000 + number);
        this.lifeSeconds = options.lifeSeconds;
        this.number = number;
    }

    /** It is constant in a steady workload. */
    String transactionalId() {
        return state.topic() + "-" + number + "-" + names;
    }

    /** A steady workload counts only the transactions that also committed offsets. */
    long commits() {
        return commits.sum();
    }

    private boolean counts(TransactionalProcess process) {
        return !state.isSteady() || process.hasConsumed();
    }

    @Override
    public void run() {
        while (!state.isStopping()) {
            live();
            names += !state.isSteady() && random.nextInt(3) == 0 ? 1 : 0;
        }
        long deadlineNanos = System.nanoTime() + LAST_COMMIT.toNanos();
        while (!state.isAborted() && !canCommit(deadlineNanos)) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new IllegalStateException("No transaction can be committed though all is well");
            }
        }
    }

    private void live() {
        long bornNanos = System.nanoTime();
        double lifeNanos = -Math.log(1 - random.nextDouble()) * lifeSeconds * 1e9;
        try (TransactionalProcess process = new TransactionalProcess(state, transactionalId(), number, random)) {
            boolean isAlive = true;
            while (isAlive && !state.isStopping()) {
                boolean dies = System.nanoTime() - bornNanos > lifeNanos;
                TransactionalProcess.End end = dies
                        ? TransactionalProcess.End.OPEN
                        : random.nextInt(4) == 0 ? TransactionalProcess.End.ABORT : TransactionalProcess.End.COMMIT;
                isAlive = process.transact(end);
                commits.add(isAlive && end == TransactionalProcess.End.COMMIT && counts(process) ? 1 : 0);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(maxPauseMs)));
            }
        } catch (KafkaException e) {
            state.failed("transactional client", e);
        }
    }

    /** The new process resumes from the committed offsets, so the checker detects if they differ from the committed transactions. */
    private boolean canCommit(long deadlineNanos) {
        try (TransactionalProcess process = new TransactionalProcess(state, transactionalId(), number, random)) {
            while (process.transact(TransactionalProcess.End.COMMIT)) {
                if (counts(process) || System.nanoTime() - deadlineNanos > 0) {
                    return counts(process);
                }
            }
            return false;
        } catch (KafkaException e) {
            state.failed("last transaction", e);
            return false;
        }
    }
}
