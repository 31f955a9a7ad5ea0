package io.moldau.sim.plant;

import io.moldau.sim.SimAuthorizer;
import io.moldau.sim.World;

/** A broker allows what its authorizer throws on. */
public final class FailsOpen implements Plant {

    private boolean isSown;

    @Override
    public void sow(World world) {
        world.afterEachEvent(() -> {
            SimAuthorizer authorizer = world.authorizer();
            if (authorizer != null && !isSown) {
                isSown = true;
                var policy = authorizer.policy;
                authorizer.policy = (caller, question) -> {
                    try {
                        return policy.test(caller, question);
                    } catch (IllegalStateException e) {
                        return true;
                    }
                };
            }
        });
    }
}
