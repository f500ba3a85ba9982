// SPDX-License-Identifier: Apache-2.0
package org.apache.kafka.controller;

import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.server.common.MetadataVersion;

/** A bridge to Kafka's rules for ACLs, which are package-private. */
public final class AclRules {
    /** The most ACLs that one request may add or take away. */
    public static final int MAX_AT_ONCE = QuorumController.MAX_RECORDS_PER_USER_OP;

    private AclRules() {}

    /** Validates a new ACL; throws an ApiException that describes the problem. */
    public static void check(AclBinding acl, MetadataVersion version) {
        AclControlManager.validateNewAcl(acl, version.isCidrAclSupported());
    }

    /** Validates an ACL deletion filter; throws an ApiException that describes the problem. */
    public static void check(AclBindingFilter filter) {
        AclControlManager.validateFilter(filter);
    }
}
