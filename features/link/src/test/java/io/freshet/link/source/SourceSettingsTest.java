// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "OAUTHBEARER, sasl.oauthbearer.token.endpoint.url, file:///token, https://",
        "OAUTHBEARER, sasl.oauthbearer.jwt.retriever.class, a.B, do not support",
        "OAUTHBEARER, sasl.oauthbearer.assertion.file, token, do not support",
        "OAUTHBEARER, sasl.extension_a=b c, d, do not support",
        "AWS_MSK_IAM, sasl.awsMskRegionProvider, a.B, do not support",
        "AWS_MSK_IAM, sasl.awsProfileName, other, do not support",
        "AWS_MSK_IAM, sasl.awsStsRegion, localhost/, must be a region",
        "AWS_MSK_IAM, sasl.awsRoleAccessKeyId, key, require awsRoleArn"
    })
    void rejectsClassesFilesAndHosts(String mechanism, String key, String value, String error) {
        SourceSettings settings = new SourceSettings(
                Map.of(SourceSettings.PROTOCOL, "SASL_SSL", SourceSettings.MECHANISM, mechanism, key, value));
        assertThatThrownBy(settings::validate).hasMessageContaining(error);
    }
}
