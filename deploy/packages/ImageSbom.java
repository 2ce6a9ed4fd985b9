// SPDX-License-Identifier: Apache-2.0

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.jar.Attributes;
import software.amazon.awssdk.thirdparty.jackson.core.json.PackageVersion;

/// Turns Maven's CycloneDX list of the jars into that of the image, which also has this Java, this machine's C library, and
/// the libraries that other libraries have inside their jars.
///
/// @param args Maven's list, the image's archive, and the file to write
void main(String... args) throws IOException, InterruptedException {
    var json = new ObjectMapper();
    var bom = (ObjectNode) json.readTree(new File(args[0]));
    var metadata = bom.withObject("/metadata");
    var deploy = metadata.get("component");
    bom.withArray("/components").add(deploy);

    var image = metadata.putObject("component").put("type", "container").put("bom-ref", "image").put("name", "dunlin");
    image.set("version", deploy.get("version"));
    image.putArray("hashes").addObject().put("alg", "SHA-256").put("content", words("sha256sum", args[1])[0]);

    add(bom, "platform", "oracle", "openjdk", System.getProperty("java.version"), "GPL-2.0-only WITH Classpath-exception-2.0")
            .put("publisher", System.getProperty("java.vendor"));
    add(bom, "library", "gnu", "glibc", words("getconf", "GNU_LIBC_VERSION")[1], "LGPL-2.1-or-later");
    bom.withArray("/dependencies").addObject().put("ref", "image")
            .putArray("dependsOn").add(deploy.get("bom-ref")).add("openjdk").add("glibc");
    addEmbedded(bom);
    json.writerWithDefaultPrettyPrinter().writeValue(new File(args[2]), bom);
}

/// Looks into the jars of the class path, which are those of the image.
void addEmbedded(ObjectNode bom) throws IOException {
    for (String path : System.getProperty("java.class.path").split(File.pathSeparator)) {
        try (var jar = new JarFile(path)) {
            Attributes manifest = jar.getManifest() == null ? new Attributes() : jar.getManifest().getMainAttributes();
            if (manifest.getValue("BoringSSL-Revision") != null && !has(bom, "bom-ref", "boringssl")) {
                add(bom, "library", "google", "boringssl", manifest.getValue("BoringSSL-Revision"), "Apache-2.0");
                add(bom, "library", "apache", "portable_runtime", manifest.getValue("Apr-Version"), "Apache-2.0");
            }
            for (JarEntry entry : jar.stream().filter(each -> each.getName().matches("META-INF/maven/.*/pom.properties")).toList()) {
                var pom = new Properties();
                pom.load(jar.getInputStream(entry));
                if (!has(bom, "name", pom.getProperty("artifactId"))) {
                    addJar(bom, pom.getProperty("groupId"), pom.getProperty("artifactId"), pom.getProperty("version"));
                }
            }
        }
    }
    // The AWS SDK has renamed its copy, and left out the POM.
    addJar(bom, "com.fasterxml.jackson.core", "jackson-core", PackageVersion.VERSION.toString());
}

boolean has(ObjectNode bom, String field, String value) {
    return bom.withArray("/components").valueStream().anyMatch(component -> component.path(field).asText().equals(value));
}

void addJar(ObjectNode bom, String group, String name, String version) {
    String purl = "pkg:maven/%s/%s@%s".formatted(group, name, version);
    bom.withArray("/components").addObject().put("type", "library").put("bom-ref", purl + "#embedded")
            .put("group", group).put("name", name).put("version", version).put("purl", purl);
}

/// @param vendor as databases of vulnerabilities name it
ObjectNode add(ObjectNode bom, String type, String vendor, String name, String version, String licence) {
    var component = bom.withArray("/components").addObject();
    component.put("type", type).put("bom-ref", name).put("name", name).put("version", version);
    component.put("purl", "pkg:generic/" + name + "@" + version);
    component.put("cpe", "cpe:2.3:a:%s:%s:%s:*:*:*:*:*:*:*".formatted(vendor, name, version));
    component.putArray("licenses").addObject().put("expression", licence);
    return component;
}

/// {@return the words that a command prints}
String[] words(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String text = process.inputReader().readAllAsString();
    if (process.waitFor() != 0) {
        throw new IOException(String.join(" ", command) + " failed");
    }
    return text.split("\\s+");
}
