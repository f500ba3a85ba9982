// SPDX-License-Identifier: Apache-2.0
package io.freshet.cost;

import io.freshet.broker.FeatureDefinition;
import io.freshet.broker.feature.Feature;
import io.freshet.broker.feature.FeatureContext;
import io.freshet.cost.cli.CostCommand;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;

/** Reports the monthly cost of the cluster and of each topic. */
public final class CostDefinition implements FeatureDefinition {

    @Override
    public Feature start(FeatureContext context) {
        return CostFeature.start(context);
    }

    @Override
    public void defineKeys(ConfigDef keys) {
        CostKeys.addTo(keys);
    }

    @Override
    public List<Class<?>> commands() {
        return List.of(CostCommand.class);
    }
}
