package io.moldau.protocol.transport.netty;

import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.Acceptor;
import io.moldau.protocol.transport.Admission;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Carries out the {@link Admission} of each socket that one listening channel accepts. On that channel's loop. */
final class AcceptThrottle extends ChannelInboundHandlerAdapter {

    /** Each refused socket holds a file descriptor during its delay: further ones are closed at once. */
    private static final int MAX_REFUSED = 256;

    private final Acceptor acceptor;
    private final Loop loop;
    private final Set<Channel> refused = new HashSet<>();
    private Loop.Timer pause = () -> {};

    AcceptThrottle(Acceptor acceptor, Loop loop) {
        this.acceptor = acceptor;
        this.loop = loop;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Channel socket = (Channel) message;
        Admission admission =
                socket.remoteAddress() instanceof InetSocketAddress peer ? acceptor.admit(peer) : Admission.AT_ONCE;
        if (!admission.isAdmitted()) {
            refuse(socket, admission.delayMs());
            return;
        }
        if (admission.delayMs() > 0) {
            // NIO accepts several sockets at once: the delay of the last covers them all.
            pause.cancel();
            context.channel().config().setAutoRead(false);
            pause = loop.schedule(
                    admission.delayMs(), () -> context.channel().config().setAutoRead(true));
        }
        context.fireChannelRead(socket);
    }

    private void refuse(Channel socket, int delayMs) {
        refused.add(socket);
        if (delayMs == 0 || refused.size() > MAX_REFUSED) {
            close(socket);
        } else {
            loop.schedule(delayMs, () -> close(socket));
        }
    }

    /** {@link Channel#close} needs a loop, which a refused socket never gets. */
    private void close(Channel socket) {
        if (refused.remove(socket)) {
            socket.unsafe().closeForcibly();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        pause.cancel();
        List.copyOf(refused).forEach(this::close);
        context.fireChannelInactive();
    }
}
