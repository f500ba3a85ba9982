// SPDX-License-Identifier: Apache-2.0
package io.freshet.broker.authentication;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.apache.kafka.common.internals.SecurityManagerCompatibility;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosName;
import org.apache.kafka.common.security.kerberos.KerberosShortNamer;
import org.jspecify.annotations.Nullable;

/**
 * The setup that Kerberos needs in addition to that of all SASL mechanisms. The JDK does the rest, using the key of the node's principal.
 */
final class Kerberos {
    private Kerberos() {}

    /** Who makes users' names of principals, by {@code sasl.kerberos.principal.to.local.rules}; null where GSSAPI is not served. */
    static @Nullable KerberosShortNamer names(Map<String, Object> values) {
        boolean isServed =
                values.get(BrokerSecurityConfigs.SASL_ENABLED_MECHANISMS_CONFIG) instanceof List<?> mechanisms
                        && mechanisms.contains(SaslConfigs.GSSAPI_MECHANISM);
        Object rules = values.get(BrokerSecurityConfigs.SASL_KERBEROS_PRINCIPAL_TO_LOCAL_RULES_CONFIG);
        return isServed && rules instanceof List<?> texts
                ? KerberosShortNamer.fromUnparsedRules(
                        defaultRealm(), texts.stream().map(String::valueOf).toList())
                : null;
    }

    /** As {@code krb5.conf} has it; empty if it names none. */
    private static String defaultRealm() {
        try {
            return new KerberosPrincipal("any", KerberosPrincipal.KRB_NT_PRINCIPAL).getRealm();
        } catch (IllegalArgumentException e) {
            return "";
        }
    }

    /** @param node this node as it has logged in, {@code service/host@REALM} */
    static SaslServer newServer(Subject node, Map<String, Object> values, @Nullable AuthenticateCallbackHandler handler)
            throws SaslException {
        KerberosName own =
                KerberosName.parse(node.getPrincipals().iterator().next().getName());
        try {
            return SecurityManagerCompatibility.get()
                    .callAs(
                            node,
                            () -> Sasl.createSaslServer(
                                    SaslConfigs.GSSAPI_MECHANISM, own.serviceName(), own.hostName(), values, handler));
        } catch (CompletionException e) {
            throw new SaslException("The node's Kerberos principal " + own + " cannot be used", e.getCause());
        }
    }
}
