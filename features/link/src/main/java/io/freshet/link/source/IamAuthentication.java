// SPDX-License-Identifier: Apache-2.0
package io.freshet.link.source;

import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.SaslConfigs;

/** Amazon MSK's IAM authentication, with the AWS identity of this process or a role. Amazon's library signs the requests. */
public final class IamAuthentication implements SaslAuthentication {
    public static final String MECHANISM = "AWS_MSK_IAM";
    public static final String HANDLER = "software.amazon.msk.auth.iam.IAMClientCallbackHandler";
    static final String ROLE = "sasl.awsRoleArn";
    private static final String MODULE = "software.amazon.msk.auth.iam.IAMLoginModule";
    private static final String REGION = "sasl.awsStsRegion";
    /** Not awsProfileName, which selects from the broker's files, or awsMskRegionProvider, which is a class. */
    private static final Set<String> KEYS = Set.of(
            ROLE,
            REGION,
            "sasl.awsRoleSessionName",
            "sasl.awsRoleExternalId",
            "sasl.awsRoleAccessKeyId",
            "sasl.awsRoleSecretAccessKey",
            "sasl.awsRoleSessionToken",
            "sasl.awsShouldUseFips");

    IamAuthentication() {}

    @Override
    public boolean supports(String key) {
        return KEYS.contains(key);
    }

    @Override
    public Map<String, String> forClient(Map<String, String> values) {
        // It becomes part of a host name.
        if (!values.getOrDefault(REGION, "aws-global").matches("aws-global|[a-z]{2,4}(-[a-z]+){1,2}-\\d+")) {
            throw SourceSettings.invalid("awsStsRegion must be a region, such as us-east-1");
        }
        Map<String, String> options = SaslAuthentication.options(values, this::supports);
        if (values.containsKey(ROLE)) {
            // Otherwise the library falls back to the broker's identity if it cannot assume the role.
            options.put("awsAddDefaultProviders", "false");
        } else if (options.keySet().stream().anyMatch(option -> option.startsWith("awsRole"))) {
            throw SourceSettings.invalid("the awsRole options of sasl.jaas.config require awsRoleArn");
        }
        return Map.of(
                SaslConfigs.SASL_JAAS_CONFIG,
                SaslAuthentication.jaas(MODULE, options),
                SaslConfigs.SASL_CLIENT_CALLBACK_HANDLER_CLASS,
                HANDLER);
    }
}
