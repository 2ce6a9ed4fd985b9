// SPDX-License-Identifier: Apache-2.0
// The nodes preload this library. It makes each sync take 2 ms longer, and it can partition one node from the others without root.
#include <errno.h>
#include <netinet/in.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <unistd.h>

constexpr int SYNC_DELAY_MICROS = 2000;
constexpr int BUS_PORT_OFFSET = 10000;

int fsync(int fd) {
    usleep(SYNC_DELAY_MICROS);
    return (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
    usleep(SYNC_DELAY_MICROS);
    return (int)syscall(SYS_fdatasync, fd);
}

// While PARTITION_FILE exists, it contains the pid and the port of the node that is cut off.
static bool is_cut(const struct sockaddr *address) {
    if (address->sa_family != AF_INET && address->sa_family != AF_INET6) {
        return false;
    }
    FILE *file = fopen(PARTITION_FILE, "re");
    if (file == nullptr) {
        return false;
    }
    int pid = 0;
    int port = 0;
    bool is_complete = fscanf(file, "%d %d", &pid, &port) == 2;
    fclose(file);
    // The port is at the same place in both families.
    int to = ntohs(((const struct sockaddr_in *)address)->sin_port);
    return is_complete && (getpid() == pid || to == port || to == port + BUS_PORT_OFFSET);
}

int connect(int fd, const struct sockaddr *address, socklen_t length) {
    if (is_cut(address)) {
        errno = EHOSTUNREACH;
        return -1;
    }
    return (int)syscall(SYS_connect, fd, address, length);
}
