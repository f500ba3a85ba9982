// SPDX-License-Identifier: Apache-2.0
package io.freshet.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class CrossSiteCheckTest {
    private static final Map<String, String> BROWSER =
            Map.of("user-agent", "Mozilla/5.0 (X11; Linux x86_64) Gecko/20100101 Firefox/140.0");
    private static final String FOREIGN = "shop.example:8080";

    private boolean isAnonymous = true;
    private RemoteClient client = RemoteClient.local();
    private final AllowedHosts hosts = new AllowedHosts(List.of("Broker-1", "*.corp.example"), () -> isAnonymous);
    private CrossSiteCheck check = new CrossSiteCheck(false, hosts);

    private boolean isServed(String method, String host, Map<String, String> others) {
        Map<String, String> headers = new HashMap<>(others);
        headers.put("host", host);
        return check.rejection(new WebRequest(method, "/", Map.of(), Map.of(), headers, new byte[0], client))
                .isEmpty();
    }

    @Test
    void aBrowserIsRejectedUnderAForeignNameOnAnyAddress() {
        assertThat(isServed("GET", FOREIGN, BROWSER)).isFalse();
        assertThat(isServed("POST", FOREIGN, Map.of("origin", "http://" + FOREIGN)))
                .isFalse();
        assertThat(isServed("GET", FOREIGN, Map.of("user-agent", "curl/8", "accept-language", "")))
                .as("a page that replaces the headers that it can")
                .isFalse();
    }

    @Test
    void otherClientsMayUseAnyName() {
        for (Map<String, String> client : List.of(
                Map.<String, String>of(),
                Map.of("user-agent", "Java/17.0.2", "x-forwarded-host", "registry.example"),
                Map.of("user-agent", "Mozilla/5.0 (Windows NT 10.0; en-US) PowerShell/7.4.0"),
                Map.of("user-agent", "node", "accept-language", "*", "sec-fetch-mode", "cors"))) {
            assertThat(isServed("POST", FOREIGN, client)).as("%s", client).isTrue();
        }
    }

    @Test
    void aBrowserMayUseAllowedNames() {
        assertThat(List.of("localhost:1", "10.0.0.1", "[::1]:1", "broker-1:1", "BROKER-1.", "a.b.corp.example"))
                .allMatch(host -> isServed("GET", host, BROWSER));
        assertThat(List.of("broker-1.shop.example", "notcorp.example", "localhost.shop.example"))
                .noneMatch(host -> isServed("GET", host, BROWSER));

        check = new CrossSiteCheck(false, new AllowedHosts(List.of("*"), () -> true));
        assertThat(isServed("GET", FOREIGN, BROWSER)).isTrue();
    }

    @Test
    void authenticationReplacesTheCheckOfNamesButNotOfOrigins() {
        isAnonymous = false;
        assertThat(isServed("GET", FOREIGN, BROWSER)).isTrue();
        assertThat(isServed("POST", FOREIGN, Map.of("origin", "http://other.example")))
                .isFalse();
    }

    @Test
    void tlsReplacesTheCheckOfNames() throws Exception {
        client = new RemoteClient(
                InetAddress.getLoopbackAddress(),
                SSLContext.getDefault().createSSLEngine().getSession(),
                null);
        assertThat(isServed("GET", FOREIGN, BROWSER)).isTrue();
    }

    @Test
    void aLoopbackListenerChecksEveryClient() {
        check = new CrossSiteCheck(true, hosts);
        isAnonymous = false;
        assertThat(isServed("GET", FOREIGN, Map.of())).isFalse();
        assertThat(isServed("GET", "broker-1", Map.of())).isTrue();
    }
}
