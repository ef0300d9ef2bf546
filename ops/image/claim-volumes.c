// Gives new volumes to the container's user. Docker creates a missing host folder for root.
// The image of Redis starts as root for this. Here only this program does, by its setuid bit. It takes no input.
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

// ContainerDefaults.cs explains those of Bitnami.
static const char *const folders[] = {
    "/data", "/backups", "/secrets", "/bitnami", "/bitnami/redis", "/bitnami/redis/data", "/bitnami/valkey", "/bitnami/valkey/data", NULL,
};

// SiteFiles.cs has the same patterns.
static const char *const harmless_names[] = {
    ".", "..", "lost+found", "redis*.conf", "valkey*.conf", "redis*.log*", "valkey*.log*", "*.acl", ".gitkeep", ".gitignore", NULL,
};

static bool is_new(DIR *folder)
{
    for (struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        const char *const *name = harmless_names;
        while (*name != NULL && fnmatch(*name, entry->d_name, 0) != 0)
            name++;
        if (*name == NULL)
            return false;
    }
    return true;
}

// Follows no link in any part of the path. A link could lead to a folder of the system.
static int open_folder(const char *path)
{
    char parts[32];
    snprintf(parts, sizeof parts, "%s", path);
    int folder = open("/", O_RDONLY | O_DIRECTORY);
    for (char *name = strtok(parts, "/"); name != NULL && folder >= 0; name = strtok(NULL, "/")) {
        int parent = folder;
        folder = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
        close(parent);
    }
    return folder;
}

// Holdfast checks all that is in its folder, and a new disk has lost+found.
static bool claim(int folder)
{
    int lost = openat(folder, "lost+found", O_RDONLY | O_DIRECTORY | O_NOFOLLOW);
    return (lost < 0 || fchown(lost, getuid(), getgid()) == 0) && fchown(folder, getuid(), getgid()) == 0;
}

int main(void)
{
    for (const char *const *path = folders; *path != NULL; path++) {
        DIR *folder = fdopendir(open_folder(*path));
        if (folder == NULL)
            continue;
        // access() asks for the container's user, not for root.
        if (access(*path, W_OK) != 0 && errno == EACCES && is_new(folder) && !claim(dirfd(folder)))
            fprintf(stderr, "warning: this user cannot write to %s: run 'chown %u:%u' on its folder of the host\n", *path, getuid(), getgid());
        closedir(folder);
    }
    return 0;
}
