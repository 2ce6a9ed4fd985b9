// SPDX-License-Identifier: Apache-2.0

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;

/// Turns Maven's CycloneDX list of the jars into that of the image, which also has this Java and this machine's C library.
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
    json.writerWithDefaultPrettyPrinter().writeValue(new File(args[2]), bom);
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
