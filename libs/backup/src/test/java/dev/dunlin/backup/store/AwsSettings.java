// SPDX-License-Identifier: Apache-2.0
package dev.dunlin.backup.store;

import java.nio.file.Path;
import java.util.Properties;

/// Keeps the SDK's credential chain away from the developer's credentials and from any metadata
/// service, through system properties, which it prefers to the environment.
final class AwsSettings implements AutoCloseable {
    private final Properties before = (Properties) System.getProperties().clone();

    /// @param mock the URL of a server on the loopback address, which gets any request for credentials
    AwsSettings(Path temp, String mock) {
        set("aws.disableEc2Metadata", "true");
        set("aws.ec2MetadataServiceEndpoint", mock);
        set("aws.endpointUrlSts", mock);
        set("aws.containerServiceEndpoint", mock);
        set("aws.containerCredentialsFullUri", mock + "/none");
        set("aws.webIdentityTokenFile", temp.resolve("token").toString());
        set("aws.configFile", temp.resolve("config").toString());
        set("aws.sharedCredentialsFile", temp.resolve("credentials").toString());
        set("aws.profile", "default");
        set("aws.accessKeyId", "");
        set("aws.region", "us-east-1");
    }

    void set(String name, String value) {
        System.setProperty(name, value);
    }

    @Override
    public void close() {
        System.setProperties(before);
    }
}
