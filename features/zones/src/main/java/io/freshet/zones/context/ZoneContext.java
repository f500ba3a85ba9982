// SPDX-License-Identifier: Apache-2.0
package io.freshet.zones.context;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.zones.calls.MonitoredCalls;
import io.freshet.zones.config.ZoneSettings;
import io.freshet.zones.map.Routes;
import io.freshet.zones.map.ZoneMap;
import io.freshet.zones.meter.ZoneBytes;
import java.util.function.Supplier;

/**
 * What the parts of the feature share. The suppliers are cheap and return current values.
 *
 * @param zone this broker's zone; empty if it has no rack
 */
public record ZoneContext(
        FeatureContext broker,
        String zone,
        Supplier<ZoneSettings> settings,
        Supplier<ZoneMap> map,
        Routes routes,
        MonitoredCalls calls,
        ZoneBytes bytes) {}
