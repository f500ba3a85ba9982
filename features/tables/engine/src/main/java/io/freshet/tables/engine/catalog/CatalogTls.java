// SPDX-License-Identifier: Apache-2.0
package io.freshet.tables.engine.catalog;

import io.freshet.common.ErrorKind;
import io.freshet.common.FreshetException;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.apache.iceberg.rest.auth.TLSConfigurer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/** Lets Iceberg's client trust whom a Kafka client trusts. Iceberg makes it by its name, with the properties of the catalog. */
public final class CatalogTls implements TLSConfigurer {
    private @Nullable SSLContext context;

    @Override
    public void initialize(Map<String, String> properties) {
        try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
            factory.configure(new AbstractConfig(new ConfigDef().withClientSslSupport(), properties, false).values());
            context = factory.sslContext();
        } catch (KafkaException e) {
            throw new FreshetException(ErrorKind.INVALID, "Invalid ssl.* client configuration: " + e.getMessage(), e);
        }
    }

    @Override
    public SSLContext sslContext() {
        SSLContext created = context;
        if (created == null) {
            throw new IllegalStateException("initialize must be called first");
        }
        return created;
    }
}
