package io.moldau.bench;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Delays and counts the requests to a server of HTTP/1.1 on loopback. Their bodies have a stated length. Any thread. */
final class DelayingProxy implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int END_OF_HEAD = 0x0d0a0d0a;
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

    private final ServerSocket entry = new ServerSocket(0, 200, InetAddress.getLoopbackAddress());
    private final Map<String, Integer> requests = new ConcurrentHashMap<>();
    private final int target;
    private final int delayMs;

    private interface Work {
        void run() throws IOException, InterruptedException;
    }

    DelayingProxy(int target, int delayMs) throws IOException {
        this.target = target;
        this.delayMs = delayMs;
        inThread(() -> {
            while (!entry.isClosed()) {
                Socket near = entry.accept();
                inThread(() -> serve(near));
            }
        });
    }

    int port() {
        return entry.getLocalPort();
    }

    /** The requests since the last call, by method. Listings are LIST: S3 bills them as it does writes. */
    Map<String, Integer> takeCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        for (String method : List.copyOf(requests.keySet())) {
            counts.put(method, requests.remove(method));
        }
        return counts;
    }

    private void serve(Socket near) throws IOException, InterruptedException {
        try (near;
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target)) {
            near.setTcpNoDelay(true);
            far.setTcpNoDelay(true);
            inThread(() -> {
                try (near) {
                    copy(far.getInputStream(), near.getOutputStream(), Long.MAX_VALUE);
                }
            });
            InputStream in = new BufferedInputStream(near.getInputStream());
            while (!entry.isClosed()) {
                String head = head(in);
                String line = head.substring(0, head.indexOf('\r'));
                boolean isListing = line.startsWith("GET") && line.contains("?");
                requests.merge(isListing ? "LIST" : line.substring(0, line.indexOf(' ')), 1, Integer::sum);
                Thread.sleep(delayMs);
                far.getOutputStream().write(head.getBytes(StandardCharsets.ISO_8859_1));
                Matcher length = LENGTH.matcher(head);
                copy(in, far.getOutputStream(), length.find() ? Long.parseLong(length.group(1)) : 0);
            }
        }
    }

    private static String head(InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        for (int last = 0; last != END_OF_HEAD; ) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            head.write(next);
            last = (last << 8) | next;
        }
        return head.toString(StandardCharsets.ISO_8859_1);
    }

    private static void copy(InputStream from, OutputStream to, long bytes) throws IOException {
        byte[] buffer = new byte[(int) Math.min(bytes, BUFFER_BYTES)];
        for (long left = bytes; left > 0; ) {
            int count = from.read(buffer, 0, (int) Math.min(left, buffer.length));
            if (count < 0) {
                throw new EOFException();
            }
            to.write(buffer, 0, count);
            left -= count;
        }
    }

    private static void inThread(Work work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException | InterruptedException e) {
                // One end has closed the connection.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        entry.close();
    }
}
