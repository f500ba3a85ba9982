// SPDX-License-Identifier: Apache-2.0
package io.freshet.wal.slot;

import io.freshet.common.runtime.Clock;
import io.freshet.common.runtime.Randomness;
import io.freshet.common.runtime.Scheduler;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.concurrent.Executor;

/**
 * The services that an S3 WAL needs from its process. All of them must outlive the WAL.
 *
 * @param clock time
 * @param scheduler timers; they only wake the lane
 * @param executor runs the lane, one task at a time, and with it the callbacks of entries and the recovery visitor; further threads
 *     encode and submit large slots. It must not reject tasks
 * @param randomness jitter of retries
 * @param meters receives {@code freshet.wal.s3.*}
 */
public record S3WalServices(
        Clock clock, Scheduler scheduler, Executor executor, Randomness randomness, MeterRegistry meters) {}
