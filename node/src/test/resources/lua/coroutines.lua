local n=0 for i=1,2e5 do n=n+coroutine.wrap(function(a) coroutine.yield(a) end)(1) end return n
---
local f=coroutine.wrap(function() for i=1,2e5 do coroutine.yield(i) end end) local n=0 for i in f do n=n+i end return n
---
local function f(n) if n==0 then return coroutine.yield('deep') end return 1+f(n-1) end local c=coroutine.wrap(f) return c(16000),c(0)
---
local function f() return 1+f() end return coroutine.resume(coroutine.create(f))
---
local odd local function even(n) if n==0 then return coroutine.yield('even') end return odd(n-1) end odd=function(n) return even(n-1) end local c=coroutine.wrap(even) return c(1e6),c(1,2)
---
local function f() return select(2,coroutine.resume(coroutine.create(f))) end return f()
---
local t=setmetatable({},{__index=function(t,k) return t[k] end}) return t.x
---
local n=0 local c=coroutine.wrap(function() local m=0 while true do m=m+1 coroutine.yield(function() m=m*2 n=n+m return m end) end end) return c()(),c()(),n
---
local c=coroutine.wrap(function(...) local t={coroutine.yield(...)} return t,coroutine.yield(),{k=coroutine.yield(),coroutine.yield()},... end) return {c(1,nil,3)},c(4,5),c(6,7),c(8,9),c(10,11)
---
local c=coroutine.wrap(function() return setmetatable({},{__call=function(_,a) return coroutine.yield(a) end})(1) end) return c(),c(2)
---
local c=coroutine.wrap(function() local inner=coroutine.wrap(function() coroutine.yield(1) coroutine.yield(2) end) coroutine.yield(inner()) coroutine.yield(inner()) end) return c(),c()
---
return coroutine.resume(coroutine.create(function() return pcall(coroutine.yield,1) end))
---
return coroutine.resume(coroutine.create(function() return pcall(function() coroutine.yield(1) end) end))
---
return coroutine.resume(coroutine.create(function() for a in function() coroutine.yield(1) end do end end))
---
return coroutine.resume(coroutine.create(function() return setmetatable({},{__index=function() coroutine.yield() end}).x end))
---
coroutine.yield()
---
local c c=coroutine.create(function() return coroutine.status(c),coroutine.running()==c,coroutine.resume(c) end) return coroutine.resume(c)
---
local c c=coroutine.create(function() return coroutine.wrap(function() return coroutine.resume(c) end)() end) return coroutine.resume(c)
---
local c=coroutine.create(function() coroutine.yield() error('x') end) coroutine.resume(c) coroutine.resume(c) return coroutine.status(c),coroutine.resume(c)
---
local f=coroutine.wrap(function()
error('x') end)
f()
---
local f=coroutine.wrap(function()
error('x',2) end)
f()
---
local f=coroutine.wrap(function()
error(12,0) end)
f()
---
local f=coroutine.wrap(function()
redis.call('nope') end)
f()
---
local f=coroutine.wrap(function() end) f()
f()
---
local function g() error('x',3) end
return coroutine.resume(coroutine.create(function()
return pcall(g) end))
---
coroutine.wrap(type)
