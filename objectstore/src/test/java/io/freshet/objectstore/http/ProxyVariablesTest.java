// SPDX-License-Identifier: Apache-2.0
package io.freshet.objectstore.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.freshet.common.proxy.HttpProxy;
import io.freshet.common.proxy.ProxyVariables;
import java.io.StringWriter;
import java.util.Map;
import java.util.Properties;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProxyVariablesTest {
    private static final String HOST = "storage.googleapis.com";

    private final Properties properties = new Properties();

    @Test
    void aProxyCanHaveAPassword() {
        assertThat(proxyFor("https", Map.of("https_proxy", "http://me:a%40b@proxy:3128/")))
                .isEqualTo(new HttpProxy("proxy", 3128, "me", "a@b"));
    }

    @Test
    void anUnsupportedProxyIsIgnored() {
        assertThat(proxyFor("https", Map.of("HTTPS_PROXY", "socks5://proxy"))).isNull();
        assertThat(proxyFor("https", Map.of("HTTPS_PROXY", "socks5://proxy", "HTTP_PROXY", "plain:1")))
                .hasToString("plain:1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://me:s3cret@proxy", "http://me:s3cret^@proxy"})
    void theWarningAboutAnUnsupportedProxyOmitsItsPassword(String value) {
        StringWriter log = new StringWriter();
        WriterAppender appender = WriterAppender.createAppender(null, null, log, "proxy-test", false, true);
        Logger root = (Logger) LogManager.getRootLogger();
        appender.start();
        root.addAppender(appender);
        try {
            proxyFor("https", Map.of("HTTPS_PROXY", value));
        } finally {
            root.removeAppender(appender);
            appender.stop();
        }
        assertThat(log.toString()).contains("Ignoring HTTPS_PROXY").doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource({
        "'', false",
        "apis.com, false",
        "*, true",
        "other|storage.*, true",
        "'localhost, .googleapis.com', true",
        "*.GoogleApis.com, true"
    })
    void exclusionsMatchWholeLabels(String exclusions, boolean isDirect) {
        Map<String, String> environment = Map.of("HTTPS_PROXY", "proxy:3128", "NO_PROXY", exclusions);
        assertThat(proxyFor("https", environment) == null).isEqualTo(isDirect);
    }

    @Test
    void theSettingsForHttpsPrecedeThoseForHttp() {
        Map<String, String> both = Map.of("HTTP_PROXY", "plain:1", "HTTPS_PROXY", "secure:2");
        assertThat(proxyFor("https", both)).hasToString("secure:2");
        assertThat(proxyFor("http", both)).hasToString("plain:1");
        assertThat(proxyFor("https", Map.of("HTTP_PROXY", "plain:1"))).hasToString("plain:1");
        assertThat(proxyFor("http", Map.of("HTTPS_PROXY", "secure:2"))).isNull();

        properties.setProperty("https.proxyHost", "java");
        assertThat(proxyFor("https", both)).hasToString("java:443");
        properties.setProperty("http.nonProxyHosts", "localhost|*.googleapis.com");
        assertThat(proxyFor("https", both)).isNull();
    }

    private @Nullable HttpProxy proxyFor(String scheme, Map<String, String> environment) {
        return ProxyVariables.proxyFor(scheme, HOST, environment, properties);
    }
}
