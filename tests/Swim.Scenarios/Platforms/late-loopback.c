// Runs a command, and meanwhile returns each packet that is sent to the tap device "relay" a moment later. .ci/late-loopback uses it.
// macOS delivers on loopback after the send has returned, and Windows reports a refused connection only after two seconds.
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <net/ethernet.h>
#include <netinet/ip.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define MILLISECOND 1000000L

struct packet {
    struct packet *next;
    long due;
    ssize_t length;
    unsigned char frame[];
};

// All packets of a queue have the same delay, so the first one is due first.
struct queue {
    long delay;
    struct packet *first, *last;
};

static long now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 * MILLISECOND + time.tv_nsec;
}

// The reset that answers a SYN has the sequence number 0.
static int is_refusal(const unsigned char *frame) {
    struct iphdr ip;
    struct tcphdr tcp;
    memcpy(&ip, frame + ETH_HLEN, sizeof ip);
    memcpy(&tcp, frame + ETH_HLEN + ip.ihl * 4, sizeof tcp);
    return ip.protocol == IPPROTO_TCP && tcp.rst && tcp.seq == 0;
}

static void hold(struct queue *queue, const unsigned char *frame, ssize_t length) {
    struct packet *packet = malloc(sizeof *packet + length);
    if (!packet) err(2, "malloc");
    *packet = (struct packet){.due = now() + queue->delay, .length = length};
    memcpy(packet->frame, frame, length);
    // The device takes only frames for its own address, which is 02:00:00:00:00:00.
    packet->frame[0] = 2;
    *(queue->first ? &queue->last->next : &queue->first) = packet;
    queue->last = packet;
}

// Delivers the packets that are due. Returns the nanoseconds until the next one, or the given wait if that is shorter.
static long deliver(struct queue *queue, int tap, long wait) {
    for (struct packet *packet; (packet = queue->first); free(packet)) {
        long rest = packet->due - now();
        if (rest > 0) return rest < wait ? rest : wait;
        if (write(tap, packet->frame, packet->length) < 0) err(2, "write");
        queue->first = packet->next;
    }
    return wait;
}

int main(int count, char **arguments) {
    if (count < 2) errx(2, "write the command to run as the arguments");
    struct ifreq device = {.ifr_name = "relay", .ifr_flags = IFF_TAP | IFF_NO_PI};
    int tap = open("/dev/net/tun", O_RDWR | O_CLOEXEC), status;
    if (tap < 0 || ioctl(tap, TUNSETIFF, &device) < 0) err(2, "the tap device");

    pid_t command = fork();
    if (command < 0) err(2, "fork");
    if (command == 0) {
        execvp(arguments[1], arguments + 1);
        err(2, "%s", arguments[1]);
    }

    // A kernel does not wait for a processor either. Where this is not permitted, busy processors make the delays longer.
    sched_setscheduler(0, SCHED_FIFO, &(struct sched_param){.sched_priority = 50});
    struct queue usual = {.delay = MILLISECOND}, refusals = {.delay = 2000 * MILLISECOND};
    static unsigned char frame[1 << 16];

    while (waitpid(command, &status, WNOHANG) == 0) {
        struct timespec wait = {.tv_nsec = deliver(&refusals, tap, deliver(&usual, tap, 100 * MILLISECOND))};
        if (ppoll(&(struct pollfd){.fd = tap, .events = POLLIN}, 1, &wait, NULL) <= 0) continue;
        ssize_t length = read(tap, frame, sizeof frame);
        if (length < 0) err(2, "read");
        hold(is_refusal(frame) ? &refusals : &usual, frame, length);
    }

    return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}
