/*
 * docker-pipe.exe PORT
 * Serves \\.\pipe\docker_engine from the engine at 127.0.0.1:PORT, and prints "listening" once the pipe exists.
 *
 * It behaves as go-winio, the library behind Docker's pipe, is documented to: the pipe is in message mode, and an empty
 * message ends the stream in one direction. The pipe then stays open until the client closes it. Node cannot serve such
 * a pipe.
 */
#include <winsock2.h>
#include <windows.h>
#include <stdio.h>
#include <stdlib.h>

typedef struct {
  HANDLE pipe;
  SOCKET engine;
} Connection;

enum Direction { READ, WRITE };

static struct sockaddr_in engine_address = {.sin_family = AF_INET};

/* Returns the number of bytes, or -1 if the client has closed the pipe. Overlapped I/O lets two threads share it. */
static int transfer(HANDLE pipe, enum Direction direction, char *bytes, DWORD size) {
  OVERLAPPED pending = {.hEvent = CreateEvent(NULL, TRUE, FALSE, NULL)};
  BOOL ok = direction == WRITE ? WriteFile(pipe, bytes, size, NULL, &pending) : ReadFile(pipe, bytes, size, NULL, &pending);
  if (ok || GetLastError() == ERROR_IO_PENDING) ok = GetOverlappedResult(pipe, &pending, &size, TRUE);
  CloseHandle(pending.hEvent);
  return ok ? (int)size : -1;
}

static DWORD WINAPI copy_to_client(void *argument) {
  Connection *connection = argument;
  char bytes[32768];
  int size;
  while ((size = recv(connection->engine, bytes, sizeof bytes, 0)) > 0)
    if (transfer(connection->pipe, WRITE, bytes, size) < 0) return 0;
  transfer(connection->pipe, WRITE, bytes, 0);
  return 0;
}

static DWORD WINAPI serve_client(void *pipe) {
  Connection connection = {pipe, socket(AF_INET, SOCK_STREAM, 0)};
  char bytes[32768];
  int size, on = 1;
  setsockopt(connection.engine, IPPROTO_TCP, TCP_NODELAY, (char *)&on, sizeof on);
  if (connect(connection.engine, (struct sockaddr *)&engine_address, sizeof engine_address) == 0) {
    HANDLE copier = CreateThread(NULL, 0, copy_to_client, &connection, 0, NULL);
    while ((size = transfer(pipe, READ, bytes, sizeof bytes)) > 0) send(connection.engine, bytes, size, 0);
    shutdown(connection.engine, SD_SEND);
    while (size >= 0) size = transfer(pipe, READ, bytes, sizeof bytes);
    WaitForSingleObject(copier, INFINITE);
    CloseHandle(copier);
  }
  closesocket(connection.engine);
  CloseHandle(pipe);
  return 0;
}

int main(int count, char **arguments) {
  WSADATA unused;
  if (count != 2 || WSAStartup(MAKEWORD(2, 2), &unused) != 0) return 2;
  engine_address.sin_port = htons(atoi(arguments[1]));
  engine_address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  OVERLAPPED pending = {.hEvent = CreateEvent(NULL, TRUE, FALSE, NULL)};
  for (HANDLE connected = NULL;;) {
    /* The next instance must exist before the previous one can be closed, or the pipe's name would disappear. */
    HANDLE next = CreateNamedPipeA("\\\\.\\pipe\\docker_engine", PIPE_ACCESS_DUPLEX | FILE_FLAG_OVERLAPPED,
                                   PIPE_TYPE_MESSAGE | PIPE_READMODE_BYTE, PIPE_UNLIMITED_INSTANCES, 65536, 65536, 0, NULL);
    if (next == INVALID_HANDLE_VALUE) return 1;
    if (connected != NULL) {
      CloseHandle(CreateThread(NULL, 0, serve_client, connected, 0, NULL));
    } else {
      puts("listening");
      fflush(stdout);
    }
    if (!ConnectNamedPipe(next, &pending) && GetLastError() == ERROR_IO_PENDING)
      WaitForSingleObject(pending.hEvent, INFINITE);
    connected = next;
  }
}
