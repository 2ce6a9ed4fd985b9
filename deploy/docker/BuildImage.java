// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Builds the image: jars, a jlinked Java, and a base that is either an image from a registry or this machine's own C library.
///
/// Run from source by `build-image`, whose folder is the first argument. Everything is built under `deploy/target/image`.
static final String USAGE =
        """
        usage: build-image [--tag NAME:TAG] [--base IMAGE | --archive FILE | --rootfs DIR] [--runtime DIR] [--skip-jars] [--no-class-cache]

          --tag NAME:TAG   name of the image; the default is the one that the Helm chart asks for
          --base IMAGE     build on this image, such as debian:12-slim or gcr.io/distroless/base-debian12, pulled when needed.
                           Without it the base is made here, from this machine's C library, and no registry is asked.
          --archive FILE   write the image to FILE instead, for `docker load`, `ctr images import`, skopeo or crane; needs no Docker
          --rootfs DIR     write the image's file system to DIR instead, for chroot; needs no Docker
          --runtime DIR    copy this Java for Linux into the image, instead of linking one; needs --base, and leaves out the class cache
          --skip-jars      take deploy/target/image/lib as it is instead of running Maven
          --no-class-cache leave out the class cache: nodes start more slowly, but the same commit gives the same bytes

        On Linux, Java is linked from the JDK of bin/lib/tools.list. If that cannot be downloaded, or if DUNLIN_JAVA_HOME is set, it is linked from
        this machine's JDK. On other systems, the defaults are --runtime with the JRE of tools.list, and --base debian:12-slim.
        """;

/// The date of every file in an archive.
static final long FILE_SECONDS = Long.parseLong(System.getenv().getOrDefault("SOURCE_DATE_EPOCH", "0"));

static final String LOCAL_BASE = "dunlin-base:local";
static final Pattern LIBRARY = Pattern.compile("(?:=> )?(/\\S+) \\(0x");

void main(String... args) throws IOException, InterruptedException {
    Path docker = Path.of(args[0]);
    Path deploy = docker.getParent();
    String version = chartsVersion(deploy.resolve("helm/dunlin/Chart.yaml"));
    String tag = "dunlin:" + version;
    Path runtime = null;
    String base = null;
    Path archive = null;
    Path rootfs = null;
    boolean jars = true;
    boolean classCache = true;
    for (int i = 1; i < args.length; i++) {
        boolean hasValue = i + 1 < args.length;
        if (args[i].equals("--tag") && hasValue) {
            tag = args[++i];
        } else if (args[i].equals("--base") && hasValue) {
            base = args[++i];
        } else if (args[i].equals("--archive") && hasValue) {
            archive = Path.of(args[++i]).toAbsolutePath();
        } else if (args[i].equals("--rootfs") && hasValue) {
            rootfs = Path.of(args[++i]);
        } else if (args[i].equals("--runtime") && hasValue) {
            runtime = Path.of(args[++i]);
            classCache = false;
        } else if (args[i].equals("--skip-jars")) {
            jars = false;
        } else if (args[i].equals("--no-class-cache")) {
            classCache = false;
        } else {
            System.out.print(USAGE);
            System.exit(args[i].equals("--help") ? 0 : 2);
        }
    }
    if (base != null && (archive != null || rootfs != null) || archive != null && rootfs != null) {
        System.err.println("build-image: only one of --base, --archive and --rootfs");
        System.exit(2);
    }
    if (runtime != null && base == null) {
        System.err.println("build-image: --runtime needs --base, such as debian:12-slim");
        System.exit(2);
    }
    var labels = new TreeMap<>(Map.of("org.opencontainers.image.title", "Dunlin", "org.opencontainers.image.licenses", "Apache-2.0",
            "org.opencontainers.image.version", version, "org.opencontainers.image.revision", System.getenv("DUNLIN_COMMIT")));
    Path image = deploy.resolve("target/image");
    if (jars) {
        say("jars");
        run(deploy.getParent(), "mvn", "-q", "-pl", "deploy", "-am", "package", "-Dmaven.test.skip=true",
                "-Dspotless.check.skip=true", "-Ddunlin.commit=" + System.getenv("DUNLIN_COMMIT"));
    }
    Path context = image.resolve("context");
    layOutContext(docker, image, context);
    copyTree(runtime != null ? runtime : java(docker, image), context.resolve("jre"));
    if (classCache) {
        say("class cache");
        recordClassCache(docker, context);
    }
    if (rootfs != null) {
        say("rootfs " + rootfs);
        layOutRootfs(rootfs);
        layOutImage(context, rootfs);
        if (System.getProperty("user.name").equals("root")) {
            run(rootfs, "chown", "10001:10001", "data");
        }
        return;
    }
    if (archive != null) {
        say("archive " + archive);
        writeArchive(docker.resolve("Dockerfile"), context, image.resolve("archive"), tag, labels, archive);
        say("wrote " + tag + " to " + archive);
        return;
    }
    if (base == null) {
        say("base " + LOCAL_BASE + " from this machine's C library");
        Path local = image.resolve("base");
        delete(local);
        layOutRootfs(local);
        Path tar = image.resolve("base.tar");
        run(local, "tar", "--owner=0", "--group=0", "-cf", tar.toString(), ".");
        run(image, "docker", "import", tar.toString(), LOCAL_BASE);
        base = LOCAL_BASE;
    }
    say("image " + tag + " on " + base);
    var build = new ArrayList<>(List.of("docker", "build", "--build-arg", "BASE=" + base, "-t", tag));
    labels.forEach((name, value) -> build.add("--label=" + name + "=" + value));
    build.addAll(List.of("-f", docker.resolve("Dockerfile").toString(), context.toString()));
    run(image, build.toArray(String[]::new));
    say("built " + tag);
}

/// The image tag that the chart uses when no other is set.
String chartsVersion(Path chart) throws IOException {
    Matcher version = Pattern.compile("(?m)^appVersion: \"(.+)\"$").matcher(Files.readString(chart));
    if (!version.find()) {
        throw new IOException("no appVersion in " + chart);
    }
    return version.group(1);
}

/// Writes two layers: after another build on the same base, only the second one has to be uploaded to a registry.
void writeArchive(Path dockerfile, Path context, Path work, String tag, Map<String, String> labels, Path archive)
        throws IOException, InterruptedException {
    delete(work);
    Path base = Files.createDirectories(work.resolve("base"));
    layOutRootfs(base);
    Path product = Files.createDirectories(work.resolve("product"));
    layOutImage(context, product);
    Path baseLayer = work.resolve("base.tar");
    tar(base, 0, "-cf", baseLayer, ".");
    Path productLayer = work.resolve("product.tar");
    tar(product, 0, "-cf", productLayer, "opt");
    tar(product, 10001, "-rf", productLayer, "data");
    Path layout = work.resolve("layout");
    new ImageArchive(layout).write(tag, dockerfile, labels, List.of(baseLayer, productLayer));
    // crane does not find names that begin with "./".
    tar(layout, 0, "-cf", archive, "blobs", "index.json", "manifest.json", "oci-layout");
    delete(work);
}

/// Runs tar so that the same files give the same bytes, and every user can read them.
void tar(Path directory, int owner, String action, Path archive, String... members) throws IOException, InterruptedException {
    var command = Stream.of("tar", "--format=gnu", "--sort=name", "--mtime=@" + FILE_SECONDS,
            "--mode=a+rX", "--owner=" + owner, "--group=" + owner, "--numeric-owner", action, archive.toString());
    run(directory, Stream.concat(command, Stream.of(members)).toArray(String[]::new));
}

/// Lays out the files that the Dockerfile copies, except Java.
void layOutContext(Path docker, Path image, Path context) throws IOException {
    delete(context);
    Files.createDirectories(context.resolve("data"));
    copyTree(image.resolve("lib"), context.resolve("lib"));
    Files.writeString(context.resolve("java.options"),
            Files.readString(docker.resolve("../../bin/lib/node.options")) + Files.readString(docker.resolve("java.options"))
                    .replace("/opt/dunlin/lib/*", classPath(context, Path.of("/opt/dunlin/lib")))
                    + optionsOfArchitecture(docker));
    Files.createDirectories(context.resolve("cache"));
}

/// The image has no launcher that could ask the kernel, so it gets only options that suit every kernel of its architecture.
String optionsOfArchitecture(Path docker) throws IOException {
    return ImageArchive.architecture().equals("amd64") ? Files.readString(docker.resolve("java-amd64.options")) : "";
}

/// {@return the jars of the context as they are named in `folder`} The class cache needs the order in which it was recorded, and `*` has none.
String classPath(Path context, Path folder) throws IOException {
    return String.join(":", jars(context).stream().map(jar -> folder.resolve(jar.getFileName()).toString()).toList());
}

List<Path> jars(Path context) throws IOException {
    try (Stream<Path> files = Files.list(context.resolve("lib"))) {
        return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
}

/// Records the class cache as `bin/lib/java.sh` does: without machine code, so that it runs on any CPU.
void recordClassCache(Path docker, Path context) throws IOException, InterruptedException {
    // The JVM accepts the jars in another folder, but not with another date.
    for (Path jar : jars(context)) {
        Files.setLastModifiedTime(jar, FileTime.fromMillis(FILE_SECONDS * 1000));
    }
    Path cache = context.resolve("cache/node.aot");
    Path log = context.resolveSibling("class-cache.log");
    var recorder = new ProcessBuilder(context.resolve("jre/bin/java").toString(), "@" + docker.resolve("../../bin/lib/node.options"), "-XX:+UseSerialGC", "-Xmx256m",
            "-XX:AOTCacheOutput=" + cache, "-XX:-AOTAdapterCaching", "-XX:-AOTStubCaching", "-Xlog:aot=off", "-Xlog:cds=off",
            "-cp", classPath(context, context.resolve("lib")), "dev.dunlin.node.Main", "--warm-up");
    if (recorder.directory(context.toFile()).redirectErrorStream(true).redirectOutput(log.toFile()).start().waitFor() != 0 || !Files.exists(cache)) {
        System.err.println("build-image: cannot record the class cache; see " + log + ", or build with --no-class-cache");
        System.exit(1);
    }
    Files.setPosixFilePermissions(cache, PosixFilePermissions.fromString("rw-r--r--"));
}

/// {@return the folder of a Java with the modules we need. It is reused when nothing has changed, because linking takes a while}
Path java(Path docker, Path image) throws IOException, InterruptedException {
    Path home = Path.of(System.getProperty("java.home"));
    String modules = String.join(",", Files.readAllLines(docker.resolve("java.modules")));
    Path linked = image.resolve("jre");
    Path madeOf = image.resolve("jre.made-of");
    String wanted = home + " " + Runtime.version() + " " + modules;
    if (!Files.exists(madeOf) || !Files.readString(madeOf).equals(wanted)) {
        say("jlink");
        delete(linked);
        run(image, home.resolve("bin/jlink").toString(), "--add-modules", modules, "--strip-debug", "--no-header-files",
                "--no-man-pages", "--compress", "zip-6", "--generate-cds-archive", "--output", linked.toString());
        Files.writeString(madeOf, wanted);
    }
    return linked;
}

/// Lays out the base: the C library with its loader and name services, and the files that it reads; no shell, no package manager.
void layOutRootfs(Path root) throws IOException, InterruptedException {
    var libraries = new TreeSet<String>();
    Path javaHome = Path.of(System.getProperty("java.home"));
    List<Path> binaries = new ArrayList<>(List.of(javaHome.resolve("bin/java")));
    try (Stream<Path> files = Files.walk(javaHome.resolve("lib"))) {
        // No module of ours needs the libraries for graphics and sound.
        files.filter(file -> file.toString().endsWith(".so"))
                .filter(file -> !file.getFileName().toString().matches("lib(awt|splash|font|jawt|freetype|jsound).*"))
                .forEach(binaries::add);
    }
    for (Path binary : binaries) {
        var matcher = LIBRARY.matcher(output("ldd", binary.toString()));
        while (matcher.find()) {
            if (!matcher.group(1).startsWith(javaHome.toString())) {
                libraries.add(matcher.group(1));
            }
        }
    }
    Path folder = libraries.stream().filter(l -> l.endsWith("/libc.so.6")).map(Path::of).findFirst().orElseThrow()
            .getParent();
    for (String name : List.of("libresolv.so.2", "libnss_files.so.2", "libnss_dns.so.2", "libpthread.so.0", "librt.so.1",
            "libdl.so.2", "libm.so.6")) {
        if (Files.exists(folder.resolve(name))) {
            libraries.add(folder.resolve(name).toString());
        }
    }
    for (String library : libraries) {
        Path target = root.resolve(library.substring(1));
        Files.createDirectories(target.getParent());
        Files.copy(Path.of(library), target, StandardCopyOption.REPLACE_EXISTING); // follows links
    }
    for (String directory : List.of("etc", "data", "proc", "dev", "sys", "tmp")) {
        Files.createDirectories(root.resolve(directory));
    }
    Files.setPosixFilePermissions(root.resolve("tmp"), PosixFilePermissions.fromString("rwxrwxrwx"));
    Files.writeString(root.resolve("etc/passwd"), "root:x:0:0:root:/:/nologin\ndunlin:x:10001:10001:dunlin:/data:/nologin\n");
    Files.writeString(root.resolve("etc/group"), "root:x:0:\ndunlin:x:10001:\n");
    Files.writeString(root.resolve("etc/nsswitch.conf"), "passwd: files\ngroup: files\nhosts: files dns\n");
}

/// Copies what the Dockerfile copies, for a file system that is built without Docker.
void layOutImage(Path context, Path root) throws IOException {
    copyTree(context.resolve("jre"), root.resolve("opt/java"));
    copyTree(context.resolve("lib"), root.resolve("opt/dunlin/lib"));
    Files.copy(context.resolve("java.options"), root.resolve("opt/dunlin/java.options"),
            StandardCopyOption.REPLACE_EXISTING);
    copyTree(context.resolve("cache"), root.resolve("opt/dunlin/cache"));
    copyTree(context.resolve("data"), root.resolve("data"));
}

void copyTree(Path from, Path to) throws IOException {
    if (!Files.isDirectory(from)) {
        throw new IOException(from + " is missing: run without --skip-jars");
    }
    Files.walkFileTree(from, new SimpleFileVisitor<>() {
        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) throws IOException {
            Files.createDirectories(to.resolve(from.relativize(directory).toString()));
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            Files.copy(file, to.resolve(from.relativize(file).toString()), StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
            return FileVisitResult.CONTINUE;
        }
    });
}

void delete(Path tree) throws IOException {
    if (!Files.exists(tree)) {
        return;
    }
    Files.walkFileTree(tree, new SimpleFileVisitor<>() {
        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            Files.delete(file);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult postVisitDirectory(Path directory, IOException failure) throws IOException {
            Files.delete(directory);
            return FileVisitResult.CONTINUE;
        }
    });
}

String output(String... command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String text = new String(process.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
    process.waitFor();
    return text;
}

void run(Path directory, String... command) throws IOException, InterruptedException {
    var builder = new ProcessBuilder(command).directory(directory.toFile()).inheritIO();
    // In every version, the classic builder accepts a local base and needs no plugin.
    builder.environment().putIfAbsent("DOCKER_BUILDKIT", "0");
    int exit = builder.start().waitFor();
    if (exit != 0) {
        System.err.println("build-image: " + String.join(" ", command) + " ended with " + exit);
        System.exit(1);
    }
}

void say(String what) {
    System.out.println("build-image: " + what);
}
