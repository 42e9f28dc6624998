/*
 * Debian has musl, but builds libstdc++, libgcc_s and OpenSSL only for glibc. The .NET runtime for musl needs
 * all three, so .ci/platforms preloads this library. It defines the symbols that they import from glibc and
 * that musl lacks. Neither Swim nor .NET uses these symbols directly.
 */
#define _GNU_SOURCE
#include <link.h>
#include <locale.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>

/* Zero means that the process has several threads, and that the processor has no optional features. */
char __libc_single_threaded;
unsigned __cpu_model[4];

/* The functions of _FORTIFY_SOURCE, without their checks. */

void *__memcpy_chk(void *to, const void *from, size_t n, size_t capacity) { return memcpy(to, from, n); }
void *__memset_chk(void *to, int value, size_t n, size_t capacity) { return memset(to, value, n); }
char *__strcat_chk(char *to, const char *from, size_t capacity) { return strcat(to, from); }
long __fdelt_chk(long fd) { return fd / 64; }

int __vfprintf_chk(FILE *to, int flag, const char *format, va_list arguments)
{
    return vfprintf(to, format, arguments);
}

int __fprintf_chk(FILE *to, int flag, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int written = vfprintf(to, format, arguments);
    va_end(arguments);
    return written;
}

int __sprintf_chk(char *to, int flag, size_t capacity, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    int written = vsprintf(to, format, arguments);
    va_end(arguments);
    return written;
}

/* Functions for which musl has an equivalent. */

size_t __strftime_l(char *to, size_t n, const char *format, const struct tm *time, locale_t locale)
{
    return strftime(to, n, format, time);
}

unsigned arc4random(void)
{
    unsigned value;
    getrandom(&value, sizeof value, 0);
    return value;
}

/* The loader must find these functions, but a member does not depend on what they do. */

int __cpu_indicator_init(void) { return 0; }
int __cxa_thread_atexit_impl(void) { return 0; }
void __syslog_chk(void) {}
int getcontext(void) { return -1; }
int setcontext(void) { return -1; }
void makecontext(void) {}

/* libgcc_s calls _dl_find_object to find the unwind table for an address when C++ code throws. */

struct dl_find_object {
    unsigned long long flags;
    void *map_start, *map_end, *link_map, *eh_frame;
};

struct search {
    char *address;
    void *eh_frame;
};

static int search_object(struct dl_phdr_info *object, size_t size, void *data)
{
    struct search *search = data;
    int has_address = 0;

    for (int i = 0; i < object->dlpi_phnum; i++) {
        const Elf64_Phdr *segment = &object->dlpi_phdr[i];
        char *start = (char *)object->dlpi_addr + segment->p_vaddr;

        if (segment->p_type == PT_LOAD && (size_t)(search->address - start) < segment->p_memsz)
            has_address = 1;
        if (segment->p_type == PT_GNU_EH_FRAME)
            search->eh_frame = start;
    }

    return has_address;
}

int _dl_find_object(void *address, struct dl_find_object *result)
{
    struct search search = { address, NULL };

    if (!dl_iterate_phdr(search_object, &search))
        return -1;

    result->eh_frame = search.eh_frame;
    return 0;
}
