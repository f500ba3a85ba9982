// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.context;

import io.freshet.broker.feature.FeatureContext;
import io.freshet.link.source.Sources;
import io.freshet.link.state.LinkStore;

/** What all parts of linking share. */
public record LinkContext(FeatureContext broker, LinkStore store, Sources sources) {}
