// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.s3;

import io.freshet.common.proxy.HttpProxy;
import io.freshet.common.proxy.ProxyVariables;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Applies {@link ProxyVariables} to the clients that the SDK's credential providers create for STS, SSO and {@code aws login}. Only a system
 * property can configure those, and the SDK creates this class by its name.
 */
public final class IdentityRoutes implements SdkHttpService {
    static void install() {
        System.getProperties()
                .putIfAbsent(SdkSystemSetting.SYNC_HTTP_SERVICE_IMPL.property(), IdentityRoutes.class.getName());
    }

    @Override
    public SdkHttpClient.Builder<?> createHttpClientBuilder() {
        return new Builder();
    }

    private static final class Builder implements SdkHttpClient.Builder<Builder> {
        @Override
        public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
            return new Client(defaults, System.getenv());
        }
    }

    static final class Client implements SdkHttpClient {
        private final AttributeMap defaults;
        private final Map<String, String> environment;
        private final Map<String, SdkHttpClient> byHost = new ConcurrentHashMap<>();

        Client(AttributeMap defaults, Map<String, String> environment) {
            this.defaults = defaults;
            this.environment = environment;
        }

        @Override
        public ExecutableHttpRequest prepareRequest(HttpExecuteRequest call) {
            return byHost.computeIfAbsent(call.httpRequest().host(), host -> clientFor(call.httpRequest()))
                    .prepareRequest(call);
        }

        private SdkHttpClient clientFor(SdkHttpRequest request) {
            ProxyConfiguration.Builder route =
                    ProxyConfiguration.builder().useSystemPropertyValues(false).useEnvironmentVariableValues(false);
            HttpProxy proxy = ProxyRoutes.choice(request, environment).select();
            if (proxy != null) {
                route.endpoint(URI.create("http://" + proxy.host() + ":" + proxy.port()))
                        .username(proxy.user())
                        .password(proxy.password());
            }
            return Apache5HttpClient.builder().proxyConfiguration(route.build()).buildWithDefaults(defaults);
        }

        @Override
        public void close() {
            byHost.values().forEach(SdkHttpClient::close);
        }
    }
}
